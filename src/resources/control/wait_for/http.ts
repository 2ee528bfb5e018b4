/** @module Builds the script that requests a URL from the host, using curl(1), GNU wget(1) or BusyBox wget. */
import { raw, type Script, script } from "../../framework/index.ts";

/** The HTTP status codes that a `wait_for` step waits for if `http_status` is not set. */
export const defaultHttpStatuses = [200];

/**
 * The exit code that the URL check returns if neither curl nor wget is installed. The step then fails immediately
 * instead of retrying.
 */
export const noHttpClientStatus = 69;

/** The timeout for a single HTTP request, in seconds. */
const requestTimeoutSeconds = 10;

/**
 * Returns a script that requests a URL and exits with status 0 if the wait condition is met. The response body is
 * discarded, and redirects are not followed. The URL may contain a secret, so it is passed on standard input. BusyBox
 * wget is the exception, because it only accepts the URL as an argument.
 *
 * @param wanted true if the response must have one of `statuses`, false if it must not
 */
export const buildHttpCheckScript = (
  url: string,
  statuses: readonly number[],
  wanted: boolean,
): Script => script`c3x_url=${url}
c3x_status=
if command -v curl >/dev/null 2>&1; then
  c3x_output=$(printf 'url = "%s"\n' "$c3x_url" | curl -q -g -K - -sS -o /dev/null -w '%{http_code}' --max-time ${requestTimeoutSeconds} 2>&1)
  # curl prints the HTTP status after any error message. The status is 000 if there was no response.
  c3x_status=\${c3x_output##*[!0-9]}
elif command -v wget >/dev/null 2>&1; then
  # BusyBox wget follows redirects and only prints the HTTP status for errors. Its -T option crashes in version 1.35 on Debian.
  if wget --help 2>&1 | grep -q -- --max-redirect; then
    c3x_output=$(printf '%s\n' "$c3x_url" | wget -S -O /dev/null -T ${requestTimeoutSeconds} --max-redirect=0 --tries=1 -i - 2>&1)
  elif c3x_output=$(wget -O /dev/null "$c3x_url" 2>&1); then c3x_output='HTTP/1.1 200'
  fi
  c3x_status=$(printf '%s\n' "$c3x_output" | sed -n 's/^.*HTTP\/[0-9.]* \([0-9][0-9][0-9]\).*/\1/p' | head -n 1)
else
  echo 'the host has neither curl nor wget. Install one of them in an earlier step, or set http_from = "controller"' >&2
  exit ${noHttpClientStatus}
fi
case " ${raw(statuses.join(" "))} " in
  *" $c3x_status "*) ${raw(wanted ? "exit 0" : 'echo "the server returned HTTP status $c3x_status" >&2; exit 1')} ;;
esac
${wanted ? reportHttpFailure : raw("exit 0")}`;

/**
 * A script fragment that reports the unexpected HTTP status or the client's error, and then fails. It omits lines that
 * contain the URL.
 */
const reportHttpFailure = raw(`case $c3x_status in
  [1-9]*) echo "the server returned HTTP status $c3x_status" ;;
  *)
    c3x_output=$(printf '%s\n' "\${c3x_output%000}" | grep -v :// | grep . | tail -n 3)
    echo "the server did not respond\${c3x_output:+: }$c3x_output" ;;
esac >&2
exit 1`);
