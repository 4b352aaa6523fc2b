# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Determine whether one host sent its tunnel packets while the other host was counting them.

Each host samples its datapath counters twice. Two hosts never do so at the same instant, and a whole download can fit into the gap. Times
are in seconds, by the controller's clock. See docs/decisions/idle-tunnels.md.
"""

from __future__ import annotations

from msgspec import Struct

from ..hosts import Host

_ROUNDING_S = 0.5  # records store times in whole seconds
_SAME_INSTANT_S = 0.1
_STREAM_PAUSE_S = 1.0  # the longest pause in a steady stream of packets
_RETRY_PAUSE_S = 5.0  # the longest pause between the retries of a sender that gets no answer
_MAX_OFFSET = 0.2  # rates are comparable if both ends of two periods differ by at most this share of the sender's period


class Period(Struct, frozen=True):
    """The interval between a host's two samples of its datapath counters.

    Attributes:
        start: When the first sample began, in seconds by the controller's clock.
        end: When the second sample began.
        durations_s: How long the first and the second sample took.
        error_s: The uncertainty of start and end, from rounding and from measuring the clock skew.
    """

    start: float
    end: float
    durations_s: tuple[float, float]
    error_s: float

    @property
    def seconds(self) -> float:
        return self.end - self.start


def period_of(host: Host) -> Period | None:
    """Return the interval between the host's two datapath samples, corrected for clock skew; None without two successive samples."""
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
    """The sampling periods at both ends of a tunnel, and when the tunnel last carried a packet.

    Each idle time is how long the tunnel's flows had been unused at that host's first (start) or second (end) sample. It is infinite if
    they were never used. The properties about missing packets assume that the receiver counted nothing between its samples.
    """

    sender: Period
    receiver: Period
    sender_idle_at_start_s: float
    sender_idle_at_end_s: float
    receiver_idle_at_start_s: float

    @property
    def overlaps(self) -> bool:
        """Whether the two hosts' sampling periods overlap."""
        return self.sender.start < self.receiver.end and self.receiver.start < self.sender.end

    @property
    def coincides(self) -> bool:
        """Whether the two sampling periods start and end close enough together for their traffic rates to be compared."""
        start_offset_s = abs(self.receiver.start - self.sender.start)
        end_offset_s = abs(self.receiver.end - self.sender.end)
        return max(start_offset_s, end_offset_s) <= _MAX_OFFSET * self.sender.seconds

    @property
    def covers_all_packets(self) -> bool:
        """Whether every packet that the sender counted left between the receiver's samples, even with the worst clock error."""
        return self._margin_s >= self._error_s

    @property
    def covers_steady_stream(self) -> bool:
        """Whether packets were flowing at both of the sender's samples, and the receiver's period encloses them, ignoring clock error."""
        is_steady = max(self.sender_idle_at_start_s, self.sender_idle_at_end_s) <= _STREAM_PAUSE_S
        return is_steady and self._margin_s >= -_SAME_INSTANT_S

    @property
    def covers_last_packet(self) -> bool:
        """Whether the sender's last packet left between the receiver's two samples, even with the worst clock error."""
        return self._is_after_last_arrival(self._last_sent) and self._last_sent > self.receiver.start + self._error_s

    @property
    def was_already_losing(self) -> bool:
        """Whether the sender was busy at its first sample, and has been losing packets since."""
        return self.sender_idle_at_start_s <= _RETRY_PAUSE_S and self.keeps_missing_packets

    @property
    def keeps_missing_packets(self) -> bool:
        """Whether a packet was already missing at the sender's first sample, and more were sent after the receiver's first sample."""
        return self._was_missing_at_start and self._last_sent > self.receiver.start

    @property
    def misses_a_packet(self) -> bool:
        """Whether the last packet before either of the sender's samples left after the last arrival that the receiver shows.

        This does not prove a loss, because a flow that has since expired may have counted the packet.
        """
        return self._was_missing_at_start or (self.overlaps and self._is_after_last_arrival(self._last_sent))

    @property
    def _was_missing_at_start(self) -> bool:
        """Whether the periods overlap, and the last packet before the sender's first sample left after the last known arrival."""
        return self.overlaps and self._is_after_last_arrival(self.sender.start - self.sender_idle_at_start_s)

    @property
    def is_one_sided_throughout(self) -> bool:
        """Whether the sender was busy at both of its samples, while the receiver had fallen idle well before its first sample."""
        is_sender_busy = max(self.sender_idle_at_start_s, self.sender_idle_at_end_s) <= _RETRY_PAUSE_S
        return is_sender_busy and self.receiver_idle_at_start_s > _RETRY_PAUSE_S

    def _is_after_last_arrival(self, sent_at: float) -> bool:
        """Return whether a packet sent at this time should have raised the receiver's counters between its two samples.

        It must be newer than the last arrival in the first sample, and older than the second sample, both by more than the timing error.
        """
        return self._last_arrival + self._error_s < sent_at < self.receiver.end - self._error_s

    @property
    def _last_sent(self) -> float:
        """The time of the sender's last packet before its second sample."""
        return self.sender.end - self.sender_idle_at_end_s

    @property
    def _last_arrival(self) -> float:
        """The time of the last packet that the receiver got before its first sample."""
        return self.receiver.start - self.receiver_idle_at_start_s

    @property
    def _margin_s(self) -> float:
        """The smaller margin by which the receiver's period encloses the sender's packets; negative if some may fall outside it."""
        return min(self.sender.start - self.receiver.start, self.receiver.end - self._last_sent)

    @property
    def _error_s(self) -> float:
        """The uncertainty when comparing the two hosts' times.

        Besides both clock errors, it includes the difference in how long a sample took: the slower host may have read its flows that much
        later.
        """
        lags_s = (
            abs(sender_s - receiver_s) for sender_s, receiver_s in zip(self.sender.durations_s, self.receiver.durations_s, strict=True)
        )
        return self.sender.error_s + self.receiver.error_s + max(lags_s)
