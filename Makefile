# Everything that a developer or a newcomer does with this tree. `make help-all` lists it.
#
# PYTHON=…   the interpreter for the virtual environments (3.15 or newer); looked for when not given
# MIDONET_LAB=…  which lab, when several are up side by side (default: "default")
# ARGS=…     more arguments for ansible-playbook (demo, diagnose), pytest (quick, units, pins) or the script (demo-real, lab, bench, same)
# BASE=…     the commit or branch that quick, test, same and bench compare with, or whose tests mutants measures

SHELL := /bin/sh
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory
.SUFFIXES:
.DELETE_ON_ERROR:

PYTHON ?=
ARGS ?=

export ANSIBLE_COLLECTIONS_PATH := $(CURDIR)/.build
export ANSIBLE_HOME ?= $(CURDIR)/.cache/ansible
# Container images often set this, and every test process would then compile the collection again.
unexport PYTHONDONTWRITEBYTECODE
# With cryptography 51, ansible-core 2.22.1 would begin each run with a warning about its own imports.
export PYTHONWARNINGS ?= ignore:DSA is deprecated
# ansible-core refuses to start under a locale that is not UTF-8.
ifeq (,$(filter %.UTF-8 %.utf8 %.UTF8 %.utf-8,$(or $(LC_ALL),$(LC_CTYPE),$(LANG))))
export LC_ALL := C.UTF-8
endif

# Steps that may run side by side print one after the other.
sync := $(if $(filter output-sync,$(.FEATURES)),--output-sync=target)

quick_linters := generated density imports shellcheck changelog ruff
slow_linters := ansible-lint mypy docs importer yamllint

# More processes than there are processors, because the tests of timeouts mostly wait.
waiting = 2
side_by_side = -n $$(($$(getconf _NPROCESSORS_ONLN) + $(waiting))) --dist worksteal

.PHONY: help help-all setup demo quick test test-all lint ruff density mypy imports yamllint ansible-lint changelog docs importer generated generate shellcheck sanity artefact release units accuracy bench live kernel \
	lab lab-stress molecule setup-test farm clean FORCE

first_targets := setup demo demo-real diagnose docs quick test pins generate release clean help-all
describe = sed -n "s/^\($(1)\):.*\#\# /\1|/p" Makefile | awk -F'|' '{ printf "  make %-14s %s\n", $$1, $$2 }'

help: ## list the targets that a newcomer needs
	@for target in $(first_targets); do $(call describe,$$target); done

help-all: ## list all targets: also single linters, benchmarks and the lab
	@$(call describe,[a-z-]*)

setup: .venv/.run records/demo ## create .venv with the pinned packages, link this tree as a collection in .build, and unpack the demo's records

records/demo: tools/real_records.py | .venv/.run
	@.venv/bin/python tools/real_records.py --unpack-demo

demo: setup ## diagnose a recording of a real cloud with two faults (no root, no SSH, no network)
	@tools/demo.sh $(ARGS)

INVENTORY ?= inventories/cloud.midonet.yml
# When the API cannot be read, Ansible's other inventory plugins would each add a warning about a file that is not theirs.
only_our_plugin = $(if $(filter %.midonet.yml,$(INVENTORY)),ANSIBLE_INVENTORY_ENABLED=midonet.diagnostics.midonet)

.PHONY: diagnose
diagnose: setup ## diagnose your cloud (INVENTORY=hosts.ini; without it, the hosts come from MidoNet's API: docs/start/hosts.md)
	@$(only_our_plugin) .venv/bin/ansible-playbook midonet.diagnostics.troubleshoot -i "$(INVENTORY)" --become $(ARGS)

.PHONY: demo-real
demo-real: setup ## diagnose a record of a cloud with real MidoNet agents (RECORD=cloud-path-mtu-1400; without it, list a dozen)
	@.venv/bin/python tools/real_records.py $(or $(RECORD),$(ARGS))

quick: ruff ## ruff, and the tests of the files that differ from BASE (default: main), committed or not
	@.venv/bin/python tools/quick.py $(or $(BASE),main) $(side_by_side) $(ARGS)

# Collecting the other files would take seconds in each worker.
with_representatives = $(shell grep -rl --include='test_*.py' mark.representative tests/scenarios tests/analysis tests/playbooks)
test: .venv/.lint ## the quick linters, the unit tests, a sample of the scenarios and analyses, and each playbook once (no root)
	@$(MAKE) -j2 -k $(sync) $(quick_linters) dense_files="$(changed_plugins)"
	@$(MAKE) units waiting=0 ARGS='-m "unit or representative" tests/unit $(with_representatives)'

test-all: setup-test ## the gate: all linters and tests, but no part that has passed on the same files
	@.venv/bin/python tools/gate.py

lint: $(quick_linters) $(slow_linters) ## run all linters (each also has its own target)

ruff: .venv/.lint ## lint Python
	.venv/bin/ruff check .

# radon counts every and, or and clause of a comprehension, which ruff does not.
# It is slow, so `make test` gives it only the files that differ from BASE, or all if git cannot tell.
dense_files := plugins
changed_plugins = $(shell git diff --name-only --diff-filter=d --merge-base $(or $(BASE),main) -- 'plugins/*.py' 2>/dev/null || echo plugins; \
	git ls-files --others --exclude-standard -- 'plugins/*.py' 2>/dev/null)
density: .venv/.lint ## allow no nested conditional expression, and no function with a complexity above 15
	.venv/bin/ast-grep scan --rule tools/nested_conditionals.yml plugins
	$(if $(dense_files),.venv/bin/flake8 --isolated --select R701 --radon-max-cc 15 $(dense_files))

mypy: .venv/.lint ## run strict type checks
	MYPYPATH=.build .venv/bin/mypy

imports: .venv/.lint ## enforce the import order evidence -> facts -> findings -> diagnosis -> report
	PYTHONPATH=.build:testbed .venv/bin/lint-imports --no-cache --no-logo

shellcheck: .venv/.lint ## lint shell scripts
	.venv/bin/shellcheck tools/*.sh .ci/run tests/kernel/inside/init tests/kernel/inside/bare-host tests/kernel/inside/start-agent
	.venv/bin/shellcheck $$(find plugins roles -name '*.sh')

yamllint: .venv/.lint ## lint YAML
	.venv/bin/yamllint --strict .

ansible-lint: .venv/.lint ## lint playbooks and roles with the production profile
	PATH="$(CURDIR)/.venv/bin:$$PATH" .venv/bin/ansible-lint --offline --nocolor -q

changelog: .venv/.lint ## lint the changelog fragments
	.venv/bin/antsibull-changelog lint

docs: .venv/.docs ## build the offline manual in .cache/manual/html; a warning or a dead link fails it
	PATH="$(CURDIR)/.venv/bin:$$PATH" PYTHONPATH=.build:tools .venv/bin/python -m manual.build .cache/manual

importer: .venv/.lint ## check the tarball with Galaxy's importer
	@tools/importer.sh

generated: .venv/.run ## check that generated files are up to date
	.venv/bin/python tools/generate_nsdb_fields.py --check
	.venv/bin/python tools/generate_commands.py --check
	.venv/bin/python tools/generate_log_signatures.py --check
	.venv/bin/python tools/generate_role_docs.py --check
	.venv/bin/python tools/generate_fault_table.py --check
	.venv/bin/python tools/generate_info_modules.py --check
	.venv/bin/python tools/generate_schemas.py --check
	.venv/bin/python tools/generate_reference.py --check

generate: .venv/.run ## regenerate role READMEs, argument specs, the fields read from NSDB, the compiled collector, the *_info modules, the schema of diagnosis.json and the manual's reference
	.venv/bin/python tools/generate_nsdb_fields.py
	.venv/bin/python tools/generate_commands.py
	.venv/bin/python tools/generate_log_signatures.py
	.venv/bin/python tools/generate_role_docs.py
	.venv/bin/python tools/generate_fault_table.py
	.venv/bin/python tools/generate_info_modules.py
	.venv/bin/python tools/generate_schemas.py
	.venv/bin/python tools/generate_reference.py

sanity: .venv/.lint ## run ansible-test sanity
	tools/sanity.sh .venv

artefact: .venv/.run ## build, install and use the tarball
	tools/artefact.sh "$$(cat .cache/python)" requirements/run.txt

release: .venv/.run ## build the tarball of this commit into releases/, with its checksum and the list of its dependencies
	@tools/export.sh .cache/release && .venv/bin/python tools/release.py .cache/release releases && ls releases

units: .venv/.lint ## all tests but live, kernel and accuracy (ARGS="tests/unit/host -k ip_link" selects some)
	.venv/bin/python -m pytest $(side_by_side) $(ARGS)

.PHONY: evidence pins reworded coverage mutants
evidence: .venv/.lint ## unpack the base of a scenario, and list the files with its commands' output (RECORD=demo-healthy, or lab)
	@rm -rf .cache/evidence
	@PYTHONPATH=.:.build:testbed:tools .venv/bin/python -c 'from tests.support import records; records.copy("$(RECORD)", ".cache/evidence")'
	@ls .cache/evidence/hosts/*/*.evidence

pins: .venv/.lint ## rewrite the pinned verdicts of the scenarios; review their diff (ARGS="-k firewalls/" selects some)
	.venv/bin/python -m pytest $(side_by_side) tests/scenarios --regen-all $(ARGS)

reworded: .venv/.lint ## diagnose the scenarios with every sentence reworded, and compare them with their pins (ARGS names some)
	@PYTHONPATH=.:.build:testbed:tools .venv/bin/python -m tests.support.rewording $(ARGS)

coverage: .venv/.lint ## run make units, and list the lines of plugins/ that no test reaches in its own process (.cache/coverage)
	@$(MAKE) units ARGS='--cov --cov-report=html:.cache/coverage --cov-report=term:skip-covered $(ARGS)'

mutants: .venv/.mutants ## count the mutants of a seeded sample that the tests of a commit kill (BASE=HEAD; long)
	@.venv/bin/python tools/mutants/run.py $(or $(BASE),HEAD) $(ARGS)

# By default the day's number, so that daily runs take turns with the long sweeps.
SEED := $(shell echo $$(($$(date +%s) / 86400)))
accuracy: .venv/.lint ## check the diagnosis of larger fleets, with less evidence, more loss and more clutter (long; SEED= repeats a run)
	@echo "accuracy: the long sweeps are rotated with SEED=$(SEED)"
	ACCURACY_SEED=$(SEED) .venv/bin/python -m pytest -n auto --dist worksteal --durations=15 -p no:cacheprovider tests/accuracy $(ARGS)

.PHONY: same
same: .venv/.lint ## compare the facts of the real records, and traces with random variants, with another commit (BASE=main; ARGS="--match bgp")
	@.venv/bin/python tools/same/compare.py "$(or $(BASE),$(error say which commit: make same BASE=main))" $(ARGS)

.PHONY: accuracy-page
accuracy-page: .venv/.lint ## update docs/reference/accuracy.md from generated fleets of 14 to 3,000 hosts (about ten minutes)
	PYTHONPATH=.:.build:testbed:tools .venv/bin/python tests/accuracy/accuracy_page.py

# NAME is a script in benchmarks/, and CONTRIBUTING.md lists them. Only flow_reducer needs .venv-bench, for TextFSM.
NAME := commands
bench: .venv/.lint $(if $(filter flow_reducer,$(NAME)),.venv-bench/.made) ## time whole commands beside Ansible's floor (BASE=main adds ratios; ARGS=demo is short; NAME= selects another benchmark)
	@BENCH_PYTHON=.venv-bench/bin/python .venv/bin/python benchmarks/$(NAME).py $(if $(BASE),--base "$(BASE)") $(ARGS)

# SUITE=slices compares slices on isolated workers of ansible-runner with whole runs (ten minutes).
# SUITE=tools runs the opt-in tools as root, through sudo and through su, kills them half-way, and compares the hosts (half an hour).
# SUITE=monitoring sends alerts through Debian's Prometheus, node_exporter and Alertmanager, which must be installed (seven minutes, no root).
SUITE :=
live: .venv/.lint .venv-molecule/.made ## run the quick tests that need root and network namespaces (SUITE=fabric, slices, tools or monitoring runs a long suite)
ifeq (,$(SUITE))
	@tools/live.sh .venv
else
	.venv/bin/python -m pytest -v -rs tests/live/$(SUITE) $(ARGS)
endif

kernel: .venv/.lint ## prove on a real kernel that reading changes nothing (needs Debian's user-mode-linux, but not root)
	@if [ -x /usr/bin/linux.uml ]; then $(MAKE) .cache/kernel-tools; fi
	.venv/bin/python -m pytest -rfEs tests/kernel $(ARGS)

.cache/kernel-tools: tools/kernel_tools.sh
	tools/kernel_tools.sh $@

lab: .venv/.run ## control the lab, a fleet in network namespaces (Linux, root; ARGS=up, "inject S05", down; without ARGS, list the commands)
	@.venv/bin/python testbed/lab/lab.py $(or $(ARGS),--help)

lab-stress: .venv/.run ## bring the lab up and down ten times, kill it in the middle, and count what is left (root; some minutes)
	@.venv/bin/python testbed/lab/stress.py $(ARGS)

.PHONY: random-faults
random-faults: .venv/.run ## apply random faults to the lab or a disposable cloud, and grade the diagnoses (destructive; hours; ARGS="--seed 7 [--cloud FILE]")
	@PYTHONPATH=testbed exec .venv/bin/python -m random_faults $(or $(ARGS),--help)

# replay        diagnose the recorded fleets, one healthy and one broken
# roles         use a role as the guard of a rolling restart, on the recorded fleets
# rollback      run docs/examples/rollback.yml on the broken one
# drain         run docs/examples/drain.yml on it
# default       start a healthy lab, verify its services and expect no faults
# connectivity  start an idle lab and run the connectivity test, healthy and broken
# faults        start a lab and test every fault in turn (long)
SCENARIO := replay roles rollback drain
molecule: $(addprefix molecule-,$(SCENARIO)) ## run the molecule scenarios on recorded fleets (as root, SCENARIO=default, connectivity or faults)

molecule-%: .venv-molecule/.made FORCE
	@tools/molecule.sh .venv-molecule $*

clean: ## remove all build output and caches, but keep records
	rm -rf .venv .venv-* .build .cache .mypy_cache .ruff_cache .pytest_cache .ansible .import_linter_cache .hypothesis

# --- environments -----------------------------------------------------------------------------------------------------

setup-test: .venv/.lint .venv-molecule/.made

farm: FORCE
	@tools/link_farm.sh

# Rewritten only when another interpreter is meant, so that everything is made again then and only then.
.cache/python: FORCE
	@mkdir -p .cache
	@if [ -z "$(PYTHON)" ] && [ -s $@ ] && [ -x .venv/bin/python ]; then exit 0; fi; \
	python=$$(tools/find_python.sh "$(PYTHON)") || exit 1; \
	[ "$$(cat $@ 2>/dev/null)" = "$$python" ] || echo "$$python" >$@

.venv/.run: .cache/python requirements/run.txt requirements/base.txt | farm
	@tools/venv.sh .venv "$$(cat .cache/python)" requirements/run.txt
	@touch $@

.venv/.docs: .venv/.run requirements/docs.txt
	@tools/venv.sh .venv "$$(cat .cache/python)" requirements/run.txt requirements/docs.txt
	@touch $@

# The tests import the manual's builder.
.venv/.lint: .venv/.docs requirements/test.txt requirements/lint.txt
	@tools/venv.sh .venv "$$(cat .cache/python)" requirements/run.txt requirements/test.txt requirements/lint.txt
	@touch $@

.venv/.mutants: .venv/.lint requirements/mutants.txt
	@tools/venv.sh .venv "$$(cat .cache/python)" requirements/mutants.txt
	@touch $@

.venv-molecule/.made: .venv/.run requirements/molecule.txt
	@tools/venv.sh .venv-molecule "$$(cat .cache/python)" requirements/run.txt requirements/molecule.txt
	@touch $@

.venv-bench/.made: .venv/.run requirements/bench.txt
	@tools/venv.sh .venv-bench "$$(cat .cache/python)" requirements/bench.txt
	@touch $@
