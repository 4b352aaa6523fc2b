# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Determine whether one host sent its tunnel packets while the other host was counting them.

Each host samples its datapath counters twice. Two hosts never do so at the same instant, and a whole download can fit into the gap. Times
are in seconds, by the controller's clock. See docs/internals/verdict.md#tunnels.
"""

from __future__ import annotations

from msgspec import Struct

from ..hosts import Host

_ROUNDING_S = 0.5  # records store times in whole seconds
_SAME_INSTANT_S = 0.1
_STREAM_PAUSE_S = 1.0  # the longest pause in a steady stream of packets
_RETRY_PAUSE_S = 5.0  # the longest pause between the retries of a sender that gets no answer
_MAX_OFFSET_SHARE = 0.2  # rates are comparable if both ends of two periods differ by at most this share of the sender's period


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


def sampling_period(host: Host) -> Period | None:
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

    sender_period: Period
    receiver_period: Period
    sender_idle_at_start_s: float
    sender_idle_at_end_s: float
    receiver_idle_at_start_s: float

    @property
    def periods_overlap(self) -> bool:
        """Whether the two hosts' sampling periods overlap."""
        return self.sender_period.start < self.receiver_period.end and self.receiver_period.start < self.sender_period.end

    @property
    def periods_coincide(self) -> bool:
        """Whether the two sampling periods start and end close enough together for their traffic rates to be compared."""
        start_offset_s = abs(self.receiver_period.start - self.sender_period.start)
        end_offset_s = abs(self.receiver_period.end - self.sender_period.end)
        return max(start_offset_s, end_offset_s) <= _MAX_OFFSET_SHARE * self.sender_period.seconds

    @property
    def covers_all_packets(self) -> bool:
        """Whether every packet that the sender counted left between the receiver's samples, even with the worst clock error."""
        return self._coverage_margin_s >= self._timing_error_s

    @property
    def covers_steady_stream(self) -> bool:
        """Whether the sender sent a steady stream of tunnel packets, all within the receiver's sampling period, ignoring clock error.

        The stream counts as steady if a packet had just left at both of the sender's counter samples.
        """
        is_steady = max(self.sender_idle_at_start_s, self.sender_idle_at_end_s) <= _STREAM_PAUSE_S
        return is_steady and self._coverage_margin_s >= -_SAME_INSTANT_S

    @property
    def covers_last_packet(self) -> bool:
        """Whether the sender's last packet left between the receiver's two samples, even with the worst clock error."""
        return self._should_have_been_counted(self._last_sent_at) and self._last_sent_at > self.receiver_period.start + self._timing_error_s

    @property
    def was_already_losing(self) -> bool:
        """Whether a tunnel was in use and losing packets when the sender first sampled its counters, and lost more afterwards.

        This assumes that the receiver counted no packet between its own two samples.
        """
        return self.sender_idle_at_start_s <= _RETRY_PAUSE_S and self.keeps_missing_packets

    @property
    def keeps_missing_packets(self) -> bool:
        """Whether a tunnel packet was already missing at the sender's first counter sample, and more left after the receiver's.

        This assumes that the receiver counted no packet between its two samples, so that the later packets are missing too.
        """
        return self._was_packet_missing_at_start and self._last_sent_at > self.receiver_period.start

    @property
    def misses_a_packet(self) -> bool:
        """Whether a receiver that counted no tunnel packets between its two counter samples should have counted at least one.

        Only two sending times are known: those of the last packet before each of the sender's samples. A missing packet does not prove a
        loss, because a datapath flow that has since expired may have counted it.
        """
        return self._was_packet_missing_at_start or (self.periods_overlap and self._should_have_been_counted(self._last_sent_at))

    @property
    def _was_packet_missing_at_start(self) -> bool:
        """Whether the receiver should have counted the last tunnel packet that left before the sender's first counter sample.

        This assumes that the receiver counted nothing. The result is False if the two hosts' sampling periods do not overlap.
        """
        sent_at = self.sender_period.start - self.sender_idle_at_start_s
        return self.periods_overlap and self._should_have_been_counted(sent_at)

    @property
    def is_only_sender_busy(self) -> bool:
        """Whether the sender was busy at both of its samples, while the receiver had fallen idle well before its first sample."""
        is_sender_busy = max(self.sender_idle_at_start_s, self.sender_idle_at_end_s) <= _RETRY_PAUSE_S
        return is_sender_busy and self.receiver_idle_at_start_s > _RETRY_PAUSE_S

    def _should_have_been_counted(self, sent_at: float) -> bool:
        """Return whether a packet sent at this time should have raised the receiver's counters between its two samples.

        It must be newer than the last arrival in the first sample, and older than the second sample, both by more than the timing error.
        """
        return self._last_arrival_at + self._timing_error_s < sent_at < self.receiver_period.end - self._timing_error_s

    @property
    def _last_sent_at(self) -> float:
        """The time of the sender's last packet before its second sample."""
        return self.sender_period.end - self.sender_idle_at_end_s

    @property
    def _last_arrival_at(self) -> float:
        """The time of the last packet that the receiver got before its first sample."""
        return self.receiver_period.start - self.receiver_idle_at_start_s

    @property
    def _coverage_margin_s(self) -> float:
        """The seconds to spare between the sender's counted packets and the nearer end of the receiver's sampling period.

        A negative value means that some of the packets may have been sent outside that period.
        """
        return min(self.sender_period.start - self.receiver_period.start, self.receiver_period.end - self._last_sent_at)

    @property
    def _timing_error_s(self) -> float:
        """The uncertainty when comparing the two hosts' times.

        Besides both clock errors, it includes the difference in how long a sample took: the slower host may have read its flows that much
        later.
        """
        lags_s = (
            abs(sender_s - receiver_s)
            for sender_s, receiver_s in zip(self.sender_period.durations_s, self.receiver_period.durations_s, strict=True)
        )
        return self.sender_period.error_s + self.receiver_period.error_s + max(lags_s)
