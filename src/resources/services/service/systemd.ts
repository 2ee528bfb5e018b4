/**
 * @module Services of systemd: `systemctl show`, systemd.unit(5), org.freedesktop.systemd1(5).
 */
import {
  findClosestName,
  lines,
  parseUnitProperties,
  ResponseError,
  raw,
  type Script,
  script,
  type UnitProperties,
} from "../../framework/index.ts";
import type { InitSystem, ServiceFacts } from "./init-system.ts";
import { parseRunLevelLinks, printLinks } from "./run-levels.ts";
import { oldFilesFunction, reloadUnitsIfChanged } from "./unit-files.ts";

const directories = ["/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"];

/** Prints a line `unit PATH` for each unit file of the host, only if one of the units has none. No process is started. */
const printUnitFiles = (units: readonly string[]): Script => script`[ ! -d /run/systemd/system ] ||
for name in ${units.filter((unit) => !unit.includes("@"))}; do
  for d in ${directories}; do
    if [ -e "$d/$name" ] || [ -e "$d/$name.service" ]; then continue 2; fi
  done
  for d in ${directories}; do printf 'unit %s\n' "$d"/*.service "$d"/*.socket "$d"/*.timer; done
  break
done`;

/** @param text has what {@link printUnitFiles} printed */
function findSimilarUnit(unit: string, text: string): string | undefined {
  const short = (name: string) => name.replace(/\.service$/, "");
  const files = [...text.matchAll(/^unit .*\/([\w:.-]+)$/gm)].map(([, name = ""]) => name);
  const near = findClosestName(short(unit), files.map(short));
  return unit.endsWith(".service") ? files.find((name) => short(name) === near) : near;
}

const properties = [
  "Id",
  "LoadState",
  "ActiveState",
  "SubState",
  "UnitFileState",
  "Names",
  "Type",
  "RemainAfterExit",
  "Result",
  "InactiveEnterTimestampMonotonic",
  "CanReload",
  "TriggeredBy",
];

/** systemctl changes no links by another name of a unit. */
const withCanonicalName = (verb: string) => (unit: string) =>
  script`${reloadUnitsIfChanged(unit)}
id=$(systemctl show -p Id -- ${unit})
systemctl ${verb} -- "\${id#Id=}"`;

/** How many of the last journal lines of a failed unit are reported. */
const journalLineCount = 10;

const lastRunProperties = [
  "ExecMainCode",
  "ExecMainStatus",
  "ExecMainStartTimestampMonotonic",
  "ExecMainExitTimestampMonotonic",
  "ConditionResult",
  "ConditionTimestampMonotonic",
];

/** What failed before, or too often, is no reason any more not to start when that is wanted. */
const resetFailed = (units: Script | string): Script =>
  script`systemctl reset-failed -- ${units} 2>/dev/null || true`;

/**
 * A socket does not start beside the running service that listens on it, and once its changed file was read, a service
 * may get nothing from it any more (systemd.socket(5)): they go and come together then. The socket is named first, for
 * from then on whoever calls does not start the service.
 */
const restart = (unit: string): Script =>
  lines([
    reloadUnitsIfChanged(unit),
    unit.endsWith(".socket") ? selectSocketAndServices(unit) : selectServiceAndSockets(unit),
    resetFailed(selectedUnits),
    script`if [ $# = 1 ]; then systemctl restart -- ${selectedUnits}; else ${stopAndStart}; fi`,
  ]);

/** Units that are the script's arguments. */
const selectedUnits = raw('"$@"');
const hasSockets = raw("[ $# != 1 ]");
const stopAndStart = script`systemctl stop -- ${selectedUnits} && systemctl start -- ${selectedUnits}`;

/** It was started with its own file as it is now; a socket of it may still have an old one. */
const settle = (unit: string): Script =>
  lines([
    reloadUnitsIfChanged(unit),
    unit.endsWith(".socket") ? script`set -- ${unit}` : selectServiceAndSockets(unit),
    script`if ${hasSockets}; then
  ${stopAndStart}
fi`,
  ]);

/** Makes the arguments a socket and, where they run, the services that it starts. */
const selectSocketAndServices = (socket: string): Script => script`set -- ${socket}
triggers=$(systemctl show -p Triggers -- ${socket})
for s in \${triggers#*=}; do
  case $(systemctl show -p ActiveState -- "$s") in *=inactive | *=failed) ;; *) set -- "$@" "$s" ;; esac
done`;

/** Makes the arguments the sockets of a service that listen by older files than there are now, and the service. */
const selectServiceAndSockets = (service: string): Script => script`set --
triggers=$(systemctl show -p TriggeredBy -- ${service})
for s in \${triggers#*=}; do
  case $s in *.socket) ;; *) continue ;; esac
  ${oldFilesFunction}
  if c3x_runs_with_old_files "$s"; then set -- "$@" "$s"; fi
done
set -- "$@" ${service}`;

/** How often a service is looked at in the second after an action. systemd's default pause before a restart is as long as one interval. */
const pollCount = 10;

/**
 * Fails where a service that was just acted on has died: for most types `systemctl` answers before anything of them has
 * run. Looked at for a second, at once done with what is not running; systemd has waited for a oneshot and for a service
 * that reports when it is ready: by a notification, its name on the bus, or by forking a main process (systemd.service(5)).
 * Only a failure counts: what ended well has done what it was to do. One that is started
 * again may be up whenever it is looked at: where only a failure makes systemd do so, the count of restarts shows it.
 * While the main process lives systemd is not asked again, which costs it milliseconds each time.
 *
 * @param isWatched shell condition; where it is false the service is looked at once
 */
const verifyStaysUp = (unit: string, isWatched = raw("true")): Script => script`n=0
while :; do
  now=$(systemctl show -p ActiveState -p SubState -p Result -p Type -p Restart -p NRestarts -p MainPID -p Id -- ${unit})
  again=\${now#*NRestarts=}
  again=\${again%%[!0-9]*}
  [ "$n" -gt 0 ] || before=$again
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
    printf '%s\n' ${`${unit} failed within a second:`} "$now" >&2
    id=$(printf '%s\n' "$now" | sed -n 's/^Id=//p')
    { journalctl --sync; journalctl -q --no-pager -o cat -n ${journalLineCount} -u "$id"; } >&2 2>/dev/null
    exit 1
  fi
  case $now in
    *Type=simple* | *Type=exec* | *Type=idle*) ;;
    *Type=forking*) case $now in *MainPID=[1-9]*) break ;; esac ;;
    *) break ;;
  esac
  case $now in *ActiveState=inactive*) break ;; esac
  # shellcheck disable=SC2015 # The loop goes on only if both conditions hold.
  ${isWatched} && [ "$n" -lt ${pollCount} ] || break
  main=\${now#*MainPID=}
  main=\${main%%[!0-9]*}
  while n=$((n + 1)); sleep ${1 / pollCount}; [ -e "/proc/\${main:-0}" ]; do [ "$n" -lt ${pollCount} ] || break 2; done
done`;

export const systemd: InitSystem = {
  name: "systemd",
  query: (units) =>
    lines([
      printUnitFiles(units),
      printLinks(units),
      script`systemctl show ${properties.map((name) => `--property=${name}`)} -- ${units}`,
    ]),
  parse: parseSystemd,
  // Also where a drop-in is; systemd takes nothing for the installation from those (systemd.unit(5)).
  queryAlso: (unit) => script`f=$(systemctl show -p FragmentPath -- ${unit})
sed -n 's/^[[:space:]]*Also[[:space:]]*=//p' "\${f#*=}"`,
  queryLastRun: (
    unit,
  ) => script`systemctl show ${lastRunProperties.map((name) => `--property=${name}`)} -- ${unit}
echo
id=$(systemctl show -p Id -- ${unit})
{ journalctl --sync; journalctl -q --no-pager -o cat -n ${journalLineCount} -u "\${id#Id=}"; } 2>/dev/null`,
  start: (unit) => script`${reloadUnitsIfChanged(unit)}
${resetFailed(unit)}
systemctl start -- ${unit} || exit
${verifyStaysUp(unit)}`,
  stop: (unit) => script`systemctl stop -- ${unit}`,
  restart: (unit) => script`${restart(unit)} || exit
${verifyStaysUp(unit)}`,
  // The step that started it has watched it already.
  settle: (unit) => script`${settle(unit)} || exit
${verifyStaysUp(unit, hasSockets)}`,
  checkRunning: (unit) => verifyStaysUp(unit, raw("false")),
  phases: { restart, settle, watch: verifyStaysUp },
  // One that there is not is not running either: systemctl itself says so, rather than nothing being done.
  reload: (unit) => script`${reloadUnitsIfChanged(unit)}
systemctl is-active -- ${unit} >/dev/null ||
  case $(systemctl show -p LoadState -- ${unit}) in *=not-found*) ;; *) exit 0 ;; esac
systemctl reload -- ${unit} || exit
${verifyStaysUp(unit)}`,
  enable: withCanonicalName("enable"),
  disable: withCanonicalName("disable"),
  mask: withCanonicalName("mask"),
  unmask: withCanonicalName("unmask"),
};

function parseSystemd(output: string, units: readonly string[]): readonly ServiceFacts[] {
  const [links, ...rest] = output.split("\n\n");
  const blocks = rest.map((block) => block.trim());
  if (links === undefined || blocks.length !== units.length || blocks.some((block) => block === "")) {
    throw new ResponseError(
      `could not be read: systemctl reported ${blocks.length} units instead of ${units.length}`,
    );
  }
  const linked = parseRunLevelLinks(links);
  return units.map((unit, i) => {
    const facts = toServiceFacts(parseUnitProperties(blocks[i]!), linked, unit.replace(/\.service$/, ""));
    const similar = facts.exists ? undefined : findSimilarUnit(unit, links);
    return similar === undefined ? facts : { ...facts, similar };
  });
}

function toServiceFacts(
  show: UnitProperties,
  linked: ReturnType<typeof parseRunLevelLinks>,
  name: string,
): ServiceFacts {
  const loadState = show.get("LoadState");
  if (loadState === undefined)
    throw new ResponseError("could not be read: systemctl did not report its LoadState");
  const fileState = show.get("UnitFileState") ?? "";
  const notFound = loadState === "not-found";
  const id = show.get("Id");
  const hasScript = linked.scripts.has(name);
  // Made from an init script (or about to be, once systemd has looked again): its links say when it starts.
  const generated = fileState === "generated" || (notFound && hasScript);
  return {
    init: "systemd",
    ...(id === undefined || id === "" ? {} : { id }),
    exists: !notFound || hasScript,
    running: isRunning(show),
    ...(isIdle(show) ? { idle: true as const } : {}),
    ...(isStarting(show) ? { starting: true as const } : {}),
    enabled: generated ? linked.started.has(name) : fileState === "enabled",
    // What is masked until the next boot starts again after that: it is not masked for good.
    masked: fileState === "masked" || (loadState === "masked" && fileState !== "masked-runtime"),
    ...(fileState === "masked-runtime" ? { maskedUntilBoot: true as const } : {}),
    ...(fileState === "" ? {} : { fileState }),
    ...(show.has("CanReload") ? { canReload: show.get("CanReload") === "yes" } : {}),
    ...(show.get("TriggeredBy")?.includes(".socket") === false && id?.endsWith(".service")
      ? { hasNoSocket: true as const }
      : {}),
    canEnable:
      !["static", "transient", "alias"].includes(fileState) &&
      // By a link to it under another name it counts as indirect, too.
      (fileState !== "indirect" || (show.get("Names") ?? "").includes(" ")) &&
      (fileState !== "generated" || hasScript),
  };
}

/** A oneshot that has run and succeeded counts as running: starting it again would be what nobody asked for. */
function isRunning(show: UnitProperties): boolean {
  const active = show.get("ActiveState");
  if (active === "active" || active === "reloading") return true;
  if (active === "activating") return isStarting(show);
  return isIdle(show) && Number(show.get("InactiveEnterTimestampMonotonic") ?? 0) > 0;
}

/**
 * A oneshot that leaves nothing running and did not fail. Whether it has ever run is not always known: of a unit that
 * nothing else refers to systemd forgets that as soon as it is done.
 */
const isIdle = (show: UnitProperties): boolean =>
  show.get("Type") === "oneshot" &&
  show.get("RemainAfterExit") !== "yes" &&
  show.get("ActiveState") === "inactive" &&
  show.get("Result") === "success";

const isStarting = (show: UnitProperties): boolean =>
  show.get("ActiveState") === "activating" && show.get("SubState") !== "auto-restart";
