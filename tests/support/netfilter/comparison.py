"""Compare our model with the kernel on one set-up, and run the fix that we would print."""

from collections import Counter
from dataclasses import dataclass, field

from tests.support.netfilter.kernel import Kernel, RefusedError, loaded
from tests.support.netfilter.model import Model
from tests.support.netfilter.setup import Setup
from tests.support.netfilter.traffic import BYSTANDERS, CLOUD, Traffic


@dataclass
class Comparison:
    """What happened, counted by kind, and a sentence for each mistake of the model."""

    counts: Counter[str] = field(default_factory=Counter)
    contradictions: list[str] = field(default_factory=list)
    bad_fixes: list[str] = field(default_factory=list)


def compare(setup: Setup) -> Comparison:
    result = Comparison()
    try:
        with loaded(setup) as kernel:
            _compare(kernel, result, choice=len(repr(setup)))
    except RefusedError:
        result.counts["refused set-ups"] += 1
    return result


def _compare(kernel: Kernel, result: Comparison, choice: int) -> None:
    """Probe before and after collecting: rules count the first probes, and a limit may treat the second ones differently."""
    before = {traffic: kernel.works(traffic) for traffic in CLOUD}
    model = Model(kernel)
    steady = {traffic: works for traffic, works in before.items() if kernel.works(traffic) == works}
    result.counts.update({"set-ups": 1, "flows": len(steady), "blocked flows": list(steady.values()).count(False)})
    for traffic, works in steady.items():
        predicted = model.works(traffic)
        result.counts["decided flows"] += predicted is not None
        if predicted not in (None, works):
            result.contradictions.append(f"{traffic} {'works' if works else 'is blocked'}, and the model says otherwise")
    blocked = [traffic for traffic, works in steady.items() if not works and traffic.protocol != "icmp" and model.is_complete]
    curable = [traffic for traffic in blocked if model.has_way(traffic) and model.firewall_admits(traffic) is not True]
    if curable:
        _try_fix(kernel, model, curable[choice % len(curable)], result)


def _try_fix(kernel: Kernel, model: Model, traffic: Traffic, result: Comparison) -> None:
    command = model.fix(traffic)
    if command is None or "firewall-cmd" in command or "ufw " in command:  # these two would change the machine's files
        result.counts["fixes not run"] += 1
        return
    strangers = [other for other in BYSTANDERS if not kernel.works(other) and not kernel.works(other)]
    run = kernel.run(command)
    result.counts["fixes"] += 1
    if not kernel.works(traffic):
        result.bad_fixes.append(f"{traffic} is still blocked after `{command}` {run.stderr.decode()}")
    elif admitted := [other for other in strangers if kernel.works(other)]:
        result.bad_fixes.append(f"`{command}` also admits {admitted[0]}")
