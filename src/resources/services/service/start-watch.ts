/** @module Watches systemd services during the second after their start, to detect those that die at once. */
import { raw, type Script, script, type UnitProperties } from "../../framework/index.ts";
import type { KnownUnitState } from "./init-system.ts";
import unitHealthLibrary from "./unit-health.sh";

/** The service types for which `systemctl` returns before the program has run (`Type=` in systemd.service(5)). */
const unconfirmedTypes = ["simple", "exec", "idle"];
const unconfirmedPattern = raw(unconfirmedTypes.map((type) => `*Type=${type}*`).join(" | "));

/**
 * A shell condition that is false if systemd has confirmed each start. It does so for the types oneshot, notify and dbus, and
 * for a forking service with a known main process. `$now` must contain `Type` and `MainPID` of the units.
 */
const needsWatch = script`case $now in
  ${unconfirmedPattern} | *Type=forking*MainPID=0* | *MainPID=0*Type=forking*) ;;
  *) false ;;
esac`;

/**
 * The number of times to poll a service during the first second after a start, restart or reload. This gives an
 * interval of 100 ms, which is systemd's default restart delay.
 */
const pollCount = 10;

/**
 * Returns a script that fails if a service dies within one second of a start, restart or reload. A successful exit is
 * not an error.
 *
 * The script polls the service if it {@link needsWatch} and is not inactive.
 *
 * A crash-looping service may appear to be up at every poll, so the script also checks the restart count of services
 * that restart only on failure. To save time, it queries systemd again only after the main process has exited.
 * A service with `Restart=no` stays failed, so its main process is checked only once, at the end of the second.
 * systemd reports the restart count since version 235, and a missing count is treated as zero.
 *
 * @param isWatched a shell condition. If it is false, the service is checked only once.
 * @param restarts the restart count at the start, if it is known
 */
export const verifyStaysUp = (
  unit: string,
  isWatched = raw("true"),
  restarts?: number,
): Script => script`n=0 before=${restarts ?? ""}
while :; do
  now=$(systemctl show -p ActiveState -p SubState -p Result -p Type -p Restart -p NRestarts -p MainPID -- ${unit})
  again=\${now#*NRestarts=}
  again=\${again%%[!0-9]*}
  again=\${again:-0}
  before=\${before:-$again}
  failed=
  case $now in
    *ActiveState=failed*) failed=1 ;;
    *Restart=always* | *Restart=on-success*) ;;
    *) [ "$again" = "$before" ] || failed=1 ;;
  esac
  case $now in
    *Result=success*) ;;
    *SubState=auto-restart*) failed=1 ;;
  esac
  if [ -n "$failed" ]; then
    printf '%s\n' ${`${unit} failed within a second.`} >&2
    exit 1
  fi
  ${needsWatch} || break
  case $now in *ActiveState=inactive*) break ;; esac
  # shellcheck disable=SC2015 # The loop goes on only if both conditions hold.
  ${isWatched} && [ "$n" -lt ${pollCount} ] || break
  main=\${now#*MainPID=}
  main=\${main%%[!0-9]*}
  pause=${1 / pollCount}
  case $n$now in 0*Restart=no*) n=${pollCount} pause=1 ;; esac
  while n=$((n + 1)); sleep "$pause"; [ -e "/proc/\${main:-0}" ]; do [ "$n" -lt ${pollCount} ] || break 2; done
done`;

/**
 * Like {@link verifyStaysUp}, but does not query systemd if a service survives the second after its first start.
 *
 * While a unit runs, systemd publishes its invocation ID as the target of a link, and each start assigns a new ID
 * (`$INVOCATION_ID` in systemd.exec(5)). The link is not a stable interface, so systemd is queried if it is missing.
 *
 * @param afterPause commands that run before the ID is read again. They are omitted if the ID is not used.
 */
export function watchStart(unit: string, known: KnownUnitState, afterPause = raw("")): Script {
  if (!canWatchInvocation(known)) return verifyStaysUp(unit);
  const printInvocation = script`exec readlink -- ${`/run/systemd/units/invocation:${known.id}`}`;
  return script`invocation=$(${printInvocation}) && sleep 1
${afterPause}
[ -z "$invocation" ] || [ "$(${printInvocation})" != "$invocation" ] || exit 0
${verifyStaysUp(unit, raw("true"), 0)}`;
}

export const canWatchInvocation = ({ id, neverStarted, recordsCrashes }: KnownUnitState): boolean =>
  id !== undefined && neverStarted === true && recordsCrashes === true;

/**
 * With `Restart=always` or `on-success`, the restart count also includes restarts after a successful exit. With
 * `RestartMode=direct`, a crashed unit skips the failed state (systemd.service(5)), and so keeps its invocation link.
 */
export const recordsCrashes = (show: UnitProperties): boolean =>
  show.get("RestartMode") !== "direct" &&
  unconfirmedTypes.includes(show.get("Type") ?? "") &&
  /^(?:no|on-failure|on-abnormal|on-abort|on-watchdog)$/.test(show.get("Restart") ?? "");

/**
 * Returns a script that watches several started units during the same second. It fails unless all are healthy afterwards,
 * and leaves the diagnosis to {@link verifyStaysUp}.
 */
export const watchTogether = (units: readonly string[]): Script => script`${raw(unitHealthLibrary)}
now=$(systemctl show -p Type -p MainPID -- ${units})
if ${needsWatch}; then sleep 1; fi
c3x_stop_unhealthy_units ${units}`;
