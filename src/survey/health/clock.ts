/** @module Compares a host's clock with the controller's. */
import { formatInterval } from "../../values/format-interval.ts";
import type { CheckResults } from "./finding.ts";

/** The length of a TOTP step (RFC 6238), in milliseconds. Kerberos and signed requests tolerate more. */
const maxOffset = 30_000;

export interface ClockReading {
  /** The host's time in whole seconds since the epoch, or NaN. */
  readonly hostTime: number;
  /** The controller's times before and after the query, in milliseconds since the epoch. */
  readonly sent: number;
  readonly received: number;
}

/** Reports only the part of an offset that the duration of the query cannot explain. */
export function checkClock({ hostTime, sent, received }: ClockReading): CheckResults {
  if (!Number.isFinite(hostTime)) return [{ check: "clock", reason: '"date" has failed' }];
  const lead = hostTime * 1000 - received;
  const lag = sent - (hostTime + 1) * 1000;
  if (Math.max(lead, lag) <= maxOffset) return [];
  const direction = lead > 0 ? "ahead of" : "behind";
  return [
    {
      check: "clock",
      detail: `${formatInterval(Math.max(lead, lag))} ${direction} the controller`,
      remedy: "Apply conn3x//chrony",
    },
  ];
}
