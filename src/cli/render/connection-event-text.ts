/** @module Formats connection events as text, either in full for `-log` or as a single line for `-v`. */
import { sanitizeLine, sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { HostLogEvent, HostRequestLogEvent, HostResponseLogEvent } from "../../host/ssh/index.ts";

/** The maximum number of characters of a script or its output that a `-v` line shows. */
const maxExcerptLength = 120;

/**
 * Formats an event as a timestamped `-log` entry that ends with a newline. Multi-line content is indented below the
 * first line.
 */
export function hostEventText(event: HostLogEvent, at: Date): string {
  const [first, ...more] = fullLines(event);
  return [`${at.toISOString()}  ${first}`, ...more].map((line) => `${line.trimEnd()}\n`).join("");
}

function fullLines(event: HostLogEvent): readonly string[] {
  switch (event.kind) {
    case "asked":
      return [`${formatRequestTitle(event)}:`, ...indentBlock(event.text)];
    case "answered":
      return [
        formatResponseTitle(event),
        ...formatStream("standard output", event.stdout),
        ...formatStream("standard error", event.stderr),
        ...(event.error === undefined ? [] : indentBlock(event.error)),
      ];
    default: {
      const [first = "", ...more] = sanitizeText(describeConnectionEvent(event)).split("\n");
      return [first, ...more.map(indentLine)];
    }
  }
}

const formatStream = (name: string, text: string | undefined): readonly string[] =>
  text === undefined ? [] : [`  ${name}:`, ...indentBlock(text)];

const indentBlock = (text: string): readonly string[] =>
  sanitizeText(text)
    .replace(/^\n+|\n+$/g, "")
    .split("\n")
    .map(indentLine);

const indentLine = (line: string): string => `    ${line}`;

/**
 * Formats an event as a `-v` line, such as `web1: #3 facts finished after 0.021 s, status 0`, followed by a newline.
 * The output of a failed request is shown in full.
 */
export function hostEventLine(event: HostLogEvent): string {
  const lines = isLongFailure(event) ? fullLines(event) : [shortText(event)];
  return lines.map((line) => `${sanitizeLine(`${event.host}: `)}${line}\n`).join("");
}

/**
 * Checks whether a remote command failed with multi-line output. `-v` prints such output in full, because the error
 * message includes only the last few lines.
 */
const isLongFailure = (event: HostLogEvent): boolean =>
  event.kind === "answered" &&
  (event.status ?? 0) !== 0 &&
  [event.stdout, event.stderr].some((text = "") => text.trim().includes("\n"));

function shortText(event: HostLogEvent): string {
  switch (event.kind) {
    case "asked":
      // For a built-in script, log its purpose, which is more informative than the first line of its code.
      return event.purpose !== undefined && event.request !== "command"
        ? sanitizeLine(formatRequestTitle(event))
        : `${sanitizeLine(formatRequestTitle(event))}: ${truncateToLine(event.text)}`;
    case "answered": {
      const messages = event.error ?? event.stderr ?? event.stdout;
      return `${formatResponseTitle(event)}${messages === undefined ? "" : `: ${truncateToLine(messages)}`}`;
    }
    default:
      return truncateToLine(describeConnectionEvent(event));
  }
}

/** Escapes a string and truncates it to fit on one line. */
function truncateToLine(text: string): string {
  const line = sanitizeLine(text.trim());
  return line.length > maxExcerptLength ? `${line.slice(0, maxExcerptLength - 1)}…` : line;
}

const formatRequestTitle = ({ id, request, purpose }: HostRequestLogEvent): string =>
  `#${id} ${request}${purpose === undefined ? "" : ` to ${sanitizeLine(purpose)}`}`;

function formatResponseTitle({ id, request, milliseconds, status, error }: HostResponseLogEvent): string {
  const outcome = error === undefined ? "finished" : "failed";
  const reported = status === undefined ? "" : `, status ${status}`;
  return `#${id} ${request} ${outcome} after ${formatSeconds(milliseconds)}${reported}`;
}

function describeConnectionEvent(
  event: Exclude<HostLogEvent, { readonly kind: "asked" | "answered" }>,
): string {
  switch (event.kind) {
    case "connecting": {
      const { address, port, user, becomes } = event;
      const then = becomes === undefined ? "" : ` (become user: ${becomes})`;
      return `connecting to ${address} port ${port} as ${user}${then}`;
    }
    case "connected":
      return `logged in after ${formatSeconds(event.milliseconds)}`;
    case "not_connected":
      return `login failed after ${formatSeconds(event.milliseconds)}: ${event.error}`;
    case "disconnected":
      return event.error === undefined ? "disconnected" : `connection lost: ${event.error}`;
    case "login":
      return event.text;
    case "channel":
      return event.error === undefined
        ? `channel opened after ${formatSeconds(event.milliseconds)}: ${event.command}`
        : `failed to open channel: ${event.error}`;
  }
}

const formatSeconds = (milliseconds: number): string => `${(milliseconds / 1000).toFixed(3)} s`;
