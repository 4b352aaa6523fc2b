# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether one host sent its tunnel packets while the other was counting; see docs/decisions/idle-tunnels.md.

Two hosts never sample at the same instant, and a whole download fits in between. Times are in seconds, by the controller's clock.
"""

from __future__ import annotations

from msgspec import Struct

from ..hosts import Host

_ROUNDING_S = 0.5  # a record has whole seconds
_SAME_INSTANT_S = 0.1
_STREAM_PAUSE_S = 1.0  # the longest pause in a steady stream of packets
_RETRY_PAUSE_S = 5.0  # the same for a sender that gets no answer
_MAX_OFFSET = 0.2  # of their length, by which two periods may differ at either end and still have comparable rates


class Period(Struct, frozen=True):
    """When a host took its two samples, and how long each took."""

    start: float
    end: float
    durations_s: tuple[float, float]
    error_s: float

    @property
    def seconds(self) -> float:
        return self.end - self.start


def period_of(host: Host) -> Period | None:
    """The period between the host's two datapath samples; None without two samples."""
    samples = host.datapath["samples"] or []
    if len(samples) != 2:
        return None
    first, second = samples
    if second["started_s"] <= first["started_s"]:
        return None
    skew_s = host.clock["skew_s"] or 0.0
    return Period(
        start=first["started_s"] - skew_s,
        end=second["started_s"] - skew_s,
        durations_s=(first["duration_s"], second["duration_s"]),
        error_s=_ROUNDING_S + (host.clock["skew_error_s"] or 0.0),
    )


class Timing(Struct, frozen=True):
    """The periods of a tunnel's two ends, and how long its flows had been idle at a sample (infinite if they were never used)."""

    sender: Period
    receiver: Period
    sender_idle_at_start_s: float
    sender_idle_at_end_s: float
    receiver_idle_at_start_s: float

    @property
    def overlaps(self) -> bool:
        return self.sender.start < self.receiver.end and self.receiver.start < self.sender.end

    @property
    def coincides(self) -> bool:
        start_offset_s = abs(self.receiver.start - self.sender.start)
        end_offset_s = abs(self.receiver.end - self.sender.end)
        return max(start_offset_s, end_offset_s) <= _MAX_OFFSET * self.sender.seconds

    @property
    def covers_all_packets(self) -> bool:
        """Whether the receiver counted whenever the sender did, even if the clocks are off by their whole margin."""
        return self._spare_s >= self._error_s

    @property
    def covers_steady_stream(self) -> bool:
        """Whether the receiver counted whenever the sender did, as far as the clocks show, and packets were flowing at both samples."""
        is_steady = max(self.sender_idle_at_start_s, self.sender_idle_at_end_s) <= _STREAM_PAUSE_S
        return is_steady and self._spare_s >= -_SAME_INSTANT_S

    @property
    def covers_last_packet(self) -> bool:
        """Whether the sender's last packet left between the receiver's samples."""
        return self._is_after_last_arrival(self._last_sent) and self._last_sent > self.receiver.start + self._error_s

    @property
    def was_already_losing(self) -> bool:
        """Whether the sender was busy at its first sample, and has been losing packets since."""
        return self.sender_idle_at_start_s <= _RETRY_PAUSE_S and self.keeps_missing_packets

    @property
    def keeps_missing_packets(self) -> bool:
        """Whether the sender's newest packet was missing at its first sample, and it went on sending after the receiver's."""
        return self._was_missing_at_start and self._last_sent > self.receiver.start

    @property
    def misses_a_packet(self) -> bool:
        """Whether the newest packet at either of the sender's samples is missing. A flow that has expired may have counted it."""
        return self._was_missing_at_start or (self.overlaps and self._is_after_last_arrival(self._last_sent))

    @property
    def _was_missing_at_start(self) -> bool:
        return self.overlaps and self._is_after_last_arrival(self.sender.start - self.sender_idle_at_start_s)

    @property
    def is_one_sided_throughout(self) -> bool:
        """Whether the sender was busy at both of its samples, and the receiver had fallen idle well before its first."""
        is_sender_busy = max(self.sender_idle_at_start_s, self.sender_idle_at_end_s) <= _RETRY_PAUSE_S
        return is_sender_busy and self.receiver_idle_at_start_s > _RETRY_PAUSE_S

    def _is_after_last_arrival(self, sent_at: float) -> bool:
        """Whether a packet is newer than any in the receiver's first sample, and in time for the second."""
        return self._last_arrival + self._error_s < sent_at < self.receiver.end - self._error_s

    @property
    def _last_sent(self) -> float:
        return self.sender.end - self.sender_idle_at_end_s

    @property
    def _last_arrival(self) -> float:
        return self.receiver.start - self.receiver_idle_at_start_s

    @property
    def _spare_s(self) -> float:
        """The smaller margin by which the receiver's period encloses the sender's packets; negative if some may fall outside it."""
        return min(self.sender.start - self.receiver.start, self.receiver.end - self._last_sent)

    @property
    def _error_s(self) -> float:
        # The slower host may have read its flows that much later.
        lags_s = (abs(ours - theirs) for ours, theirs in zip(self.sender.durations_s, self.receiver.durations_s, strict=True))
        return self.sender.error_s + self.receiver.error_s + max(lags_s)
