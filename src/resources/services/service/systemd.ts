/** @module Manages systemd services with `systemctl`. See systemd.unit(5) and org.freedesktop.systemd1(5). */
import { posix } from "node:path";
import {
  excerpt,
  findClosestName,
  lines,
  parseUnitProperties,
  printJournal,
  ResponseError,
  raw,
  registerFragment,
  type Script,
  script,
  splitWords,
  type UnitProperties,
  withJournal,
} from "../../framework/index.ts";
import { oldFilesFunction, reloadUnitsIfChanged } from "./daemon-reload-check.ts";
import type { InitSystem, KnownUnitState, ServiceFacts } from "./init-system.ts";
import offlineUnitsLibrary from "./offline-units.sh";
import { parseRunLevelLinks, printLinks } from "./run-levels.ts";
import { reportJustStarted, skipStoppedService } from "./skip-scripts.ts";
import { canWatchInvocation, recordsCrashes, verifyStaysUp, watchStart } from "./start-watch.ts";
import { managedUnits, vendorUnits } from "./user-scope.ts";

/** Defines `c3x_show_offline`, which replaces `systemctl show` in an image. */
export const offlineUnitsFunction = registerFragment(raw(offlineUnitsLibrary));

const directories = script`${managedUnits} ${vendorUnits}`;

/**
 * Returns a script that lists the host's unit files as `unit PATH` lines, for "did you mean" suggestions and
 * {@link isDeleted}. It prints nothing if all the given units have a file.
 */
const printUnitFiles = (units: readonly string[]): Script => script`[ ! -d /run/systemd/system ] ||
for name in ${units.filter((unit) => !unit.includes("@"))}; do
  for d in ${directories}; do
    if [ -e "$d/$name" ] || [ -e "$d/$name.service" ]; then continue 2; fi
  done
  for d in ${directories}; do printf 'unit %s\n' "$d"/*.service "$d"/*.socket "$d"/*.timer; done
  break
done`;

/** Returns the unit name that is most similar to `unit`, given the output of {@link printUnitFiles}. */
function findSimilarUnit(unit: string, text: string): string | undefined {
  const short = (name: string) => name.replace(/\.service$/, "");
  const files = [...text.matchAll(/^unit .*\/([\w:.-]+)$/gm)].map(([, name = ""]) => name);
  const near = findClosestName(short(unit), files.map(short));
  return unit.endsWith(".service") ? files.find((name) => short(name) === near) : near;
}

/**
 * Checks whether the file of a loaded unit is gone, given the output of {@link printUnitFiles}. A pattern without matches
 * is printed literally, so the output shows which directories and suffixes it covers.
 */
function isDeleted(fragment: string, text: string): boolean {
  const files = [...text.matchAll(/^unit (.*)$/gm)].map(([, path = ""]) => posix.parse(path));
  const { dir, base, ext } = posix.parse(fragment);
  return files.some((one) => one.dir === dir && one.ext === ext) && files.every((one) => one.base !== base);
}

const properties = [
  "Id",
  "LoadState",
  "ActiveState",
  "SubState",
  "UnitFileState",
  "Names",
  "Type",
  "Restart",
  "RestartMode",
  "RemainAfterExit",
  "Result",
  "InactiveEnterTimestampMonotonic",
  "CanReload",
  "TriggeredBy",
  "FragmentPath",
  "DropInPaths",
  "NeedDaemonReload",
];

/**
 * Returns a function that builds a `systemctl VERB` script for a unit. The script resolves an alias to the unit's real
 * name first, because systemctl cannot enable or disable a unit through its alias.
 */
const withCanonicalName = (verb: string) => (unit: string, known?: KnownUnitState) =>
  known?.isOffline
    ? script`systemctl ${verb} -- ${known.id ?? unit}`
    : script`${reloadUnitsIfChanged(unit)}
id=$(systemctl show -p Id -- ${unit})
systemctl ${verb} -- "\${id#Id=}"`;

const lastRunProperties = [
  "ExecMainCode",
  "ExecMainStatus",
  "ExecMainStartTimestampMonotonic",
  "ExecMainExitTimestampMonotonic",
  "ConditionResult",
  "ConditionTimestampMonotonic",
];

/** Returns a script that resets failed units, so that earlier failures and the start rate limit do not block a start. */
const resetFailed = (units: Script | string): Script =>
  script`systemctl reset-failed -- ${units} 2>/dev/null || true`;

/**
 * Returns a script that restarts a unit, together with its related sockets or services if necessary.
 *
 * A socket cannot start while its service is running, and a service may stop receiving connections once a changed
 * socket file is loaded (systemd.socket(5)). In these cases both units are stopped and then started. The socket is
 * listed first, so that an incoming connection cannot start the service again in between.
 */
const restart = (unit: string): Script =>
  lines([
    reloadUnitsIfChanged(unit),
    unit.endsWith(".socket") ? selectSocketAndServices(unit) : selectServiceAndSockets(unit),
    resetFailed(selectedUnits),
    script`if [ $# = 1 ]; then systemctl restart -- ${selectedUnits}; else ${stopAndStart}; fi`,
  ]);

/** The shell expression for the units to restart, which the restart script stores in its positional parameters. */
const selectedUnits = raw('"$@"');
const hasSockets = raw("[ $# != 1 ]");
const stopAndStart = script`systemctl stop -- ${selectedUnits} && systemctl start -- ${selectedUnits}`;

/**
 * Returns the script that a restart handler runs if this apply has only just started the service. A restart would
 * normally be redundant, so it happens only if one of the service's sockets still uses an outdated unit file.
 */
const settle = (unit: string): Script =>
  lines([
    reloadUnitsIfChanged(unit),
    unit.endsWith(".socket") ? script`set -- ${unit}` : selectServiceAndSockets(unit),
    script`if ${hasSockets}; then
  ${stopAndStart}
else ${reportJustStarted}
fi`,
  ]);

/**
 * Returns a script that sets `"$@"` to the units to restart: the socket, followed by the running services that it
 * activates.
 */
const selectSocketAndServices = (socket: string): Script => script`set -- ${socket}
triggers=$(systemctl show -p Triggers -- ${socket})
for s in \${triggers#*=}; do
  case $(systemctl show -p ActiveState -- "$s") in *=inactive | *=failed) ;; *) set -- "$@" "$s" ;; esac
done`;

/**
 * Returns a script that sets `"$@"` to the units to restart: any of the service's sockets that use outdated unit files,
 * followed by the service itself.
 */
const selectServiceAndSockets = (service: string): Script => script`set --
triggers=$(systemctl show -p TriggeredBy -- ${service})
for s in \${triggers#*=}; do
  case $s in *.socket) ;; *) continue ;; esac
  ${oldFilesFunction}
  if c3x_runs_with_old_files "$s"; then set -- "$@" "$s"; fi
done
set -- "$@" ${service}`;

/**
 * Returns a script that enables a unit and starts it for the first time.
 *
 * After a unit has been enabled, systemd must reload all unit files, which usually takes longer than the start. The reload
 * therefore runs during the watch, unless the unit has `Alias=` or `Also=`. The other settings of the [Install] section
 * only add dependencies to other units (systemd.unit(5)), so they cannot affect the start.
 *
 * Until the reload, systemd discards the exit status of a service that ends successfully, which an error message would
 * show. That period is normally a few milliseconds, but `ExecStartPost=` extends it, so such units also reload first.
 */
function enableAndStart(unit: string, facts: ServiceFacts): Script {
  const reloadAndStart = script`systemctl enable --now -- ${unit} || exit`;
  const { fragment, dropIns = [] } = facts;
  if (fragment === undefined || !canWatchInvocation(facts))
    return lines([reloadAndStart, watchStart(unit, facts)]);
  return script`reload='' must_reload_first=''
for f in ${[fragment, ...dropIns]}; do
  [ -r "$f" ] || { must_reload_first=1; break; }
  while read -r line || [ -n "$line" ]; do
    case $line in Alias* | Also* | ExecStartPost*) must_reload_first=1 ;; esac
  done <"$f"
done
if [ -n "$must_reload_first" ]; then
  ${reloadAndStart}
elif systemctl enable --no-reload --now -- ${unit}; then
  systemctl daemon-reload &
  reload=$!
else
  systemctl daemon-reload
  exit 1
fi
${watchStart(unit, facts, raw('[ -z "$reload" ] || wait "$reload" || exit'))}`;
}

/** Skips a stopped service. If the service does not exist, the reload runs anyway, so that systemctl reports the error. */
const reload = (unit: string): Script => script`${reloadUnitsIfChanged(unit)}
systemctl is-active -- ${unit} >/dev/null ||
  case $(systemctl show -p LoadState -- ${unit}) in *=not-found*) ;; *) ${skipStoppedService} ;; esac
systemctl reload -- ${unit} || exit
${verifyStaysUp(unit)}`;

export const systemd: InitSystem = {
  name: "systemd",
  query: (units) =>
    lines([
      printUnitFiles(units),
      printLinks(units),
      script`if [ -n "$c3x_image" ]; then
${offlineUnitsFunction}
c3x_show_offline ${units}
else systemctl show ${properties.map((name) => `--property=${name}`)} -- ${units}
fi`,
    ]),
  parse: parseSystemd,
  // Read `Also=` from the main unit file only, because systemd ignores [Install] sections in drop-ins
  // (systemd.unit(5)).
  queryAlso: (unit) => script`f=$(systemctl show -p FragmentPath -- ${unit})
sed -n 's/^[[:space:]]*Also[[:space:]]*=//p' "\${f#*=}"`,
  // `systemctl disable` deletes all links to the unit in /etc, but not the aliases that packages ship in /usr.
  queryAlias: (unit) =>
    script`for f in ${[unit, `${unit}.service`]}; do if [ -L ${managedUnits}/"$f" ]; then echo alias; fi; done`,
  queryLastRun: (
    unit,
  ) => script`systemctl show ${lastRunProperties.map((name) => `--property=${name}`)} -- ${unit}
echo
${printJournal(unit)}`,
  start(unit, known = {}) {
    const attempt = lines([
      ...(known.isReloaded ? [] : [reloadUnitsIfChanged(unit, known.isCurrent)]),
      ...(known.neverStarted ? [] : [resetFailed(unit)]),
      script`systemctl start -- ${unit} || exit`,
      watchStart(unit, known),
    ]);
    return withJournal(unit, attempt);
  },
  stop: (unit) => script`systemctl stop -- ${unit}`,
  restart: (unit) => withJournal(unit, lines([script`${restart(unit)} || exit`, verifyStaysUp(unit)])),
  // This replaces a restart if the apply has just started the service. That start included a health check, so poll
  // again only if the service had to be restarted along with its sockets.
  settle: (unit) =>
    withJournal(unit, lines([script`${settle(unit)} || exit`, verifyStaysUp(unit, hasSockets)]), true),
  checkRunning: (unit) =>
    withJournal(unit, lines([verifyStaysUp(unit, raw("false")), reportJustStarted]), true),
  hasCrashed: (unit) =>
    script`case $(systemctl show -p ActiveState -- ${unit}) in *=failed | *activating) ;; *) false ;; esac`,
  isStarting: (unit) =>
    script`[ "$(systemctl show -p ActiveState -- ${unit})" = ActiveState=activating ] &&
systemctl show -p MainPID -p ControlPID -- ${unit} | grep -q '=[1-9]'`,
  phases: {
    restart: (unit) => withJournal(unit, restart(unit)),
    settle: (unit) => withJournal(unit, settle(unit)),
    watch: (unit) => withJournal(unit, verifyStaysUp(unit), true),
  },
  reload: (unit) => withJournal(unit, reload(unit)),
  // `systemctl enable` reads the unit files from the disk, and then reloads them (see --no-reload in systemctl(1)).
  enable: (unit, known) =>
    known?.isCurrent ? script`systemctl enable -- ${unit}` : withCanonicalName("enable")(unit, known),
  // The state "disabled" rules out a SysV script, for which `--now` has no effect in some versions of systemd.
  enableAndStart: (unit, facts) =>
    facts.isCurrent && facts.neverStarted && facts.fileState === "disabled"
      ? withJournal(unit, enableAndStart(unit, facts))
      : undefined,
  disable: withCanonicalName("disable"),
  // Masking an alias such as ctrl-alt-del.target must leave its unit, reboot.target, usable.
  mask: (unit) => script`systemctl mask -- ${unit}`,
  // A masked alias is its own canonical name. Any other alias is masked only because its unit is.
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
    const name = unit.replace(/\.service$/, "");
    const facts = toServiceFacts(parseUnitProperties(blocks[i]!), linked, name);
    if (facts.fragment && !linked.scripts.has(name) && isDeleted(facts.fragment, links))
      return { ...facts, isDeleted: true };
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
  const fragment = show.get("FragmentPath");
  const hasScript = linked.scripts.has(name);
  // systemd generates a unit for each SysV init script, and its /etc/rc?.d links determine whether it is enabled. A
  // newly installed script has no unit until the next daemon-reload.
  const generated = fileState === "generated" || (notFound && hasScript);
  return {
    init: "systemd",
    ...(id === undefined || id === "" ? {} : { id }),
    ...(fragment && { fragment, dropIns: splitWords(show.get("DropInPaths") ?? "") }),
    exists: !notFound || hasScript,
    running: isRunning(show),
    ...(show.has("Offline") ? { isOffline: true as const } : {}),
    ...(show.get("Type") === "oneshot" ? { isOneshot: true as const } : {}),
    ...(isIdle(show) ? { idle: true as const } : {}),
    ...readActivation(show),
    ...(hasCrashed(show) ? { crashResult: excerpt(show.get("Result") ?? "unknown") } : {}),
    enabled: generated ? linked.started.has(name) : fileState === "enabled",
    // A runtime mask does not count as masked, because it disappears at the next boot.
    masked: fileState === "masked" || (loadState === "masked" && fileState !== "masked-runtime"),
    ...(fileState === "masked-runtime" ? { maskedUntilBoot: true as const } : {}),
    ...(fileState === "" ? {} : { fileState }),
    ...(show.has("CanReload") ? { canReload: show.get("CanReload") === "yes" } : {}),
    ...(show.get("TriggeredBy")?.includes(".socket") === false && id?.endsWith(".service")
      ? { hasNoSocket: true as const }
      : {}),
    ...(show.get("TriggeredBy") ? { triggers: splitWords(show.get("TriggeredBy")!) } : {}),
    ...(isCurrent(show, name) ? { isCurrent: true as const } : {}),
    ...(wasNeverStarted(show) ? { neverStarted: true as const } : {}),
    ...(recordsCrashes(show) ? { recordsCrashes: true as const } : {}),
    canEnable:
      !["static", "transient", "alias"].includes(fileState) &&
      // systemd also reports a unit as indirect if it has an alias, and such a unit can be enabled.
      (fileState !== "indirect" || (show.get("Names") ?? "").includes(" ")) &&
      (fileState !== "generated" || hasScript),
  };
}

const isCurrent = (show: UnitProperties, name: string): boolean =>
  show.get("LoadState") === "loaded" &&
  show.get("NeedDaemonReload") === "no" &&
  show.get("Id")?.replace(/\.service$/, "") === name;

const wasNeverStarted = (show: UnitProperties): boolean =>
  show.get("ActiveState") === "inactive" &&
  show.get("Result") === "success" &&
  show.get("InactiveEnterTimestampMonotonic") === "0";

/**
 * Returns whether a unit is running. A oneshot unit that has completed successfully counts as running, so that it is
 * not started again.
 */
function isRunning(show: UnitProperties): boolean {
  const active = show.get("ActiveState");
  if (active === "active" || active === "reloading") return true;
  if (active === "activating") return isStarting(show);
  return isIdle(show) && Number(show.get("InactiveEnterTimestampMonotonic") ?? 0) > 0;
}

/**
 * Returns whether a unit is an inactive oneshot unit that has not failed.
 *
 * Such a unit may or may not have run. If no other unit refers to it, systemd discards the record of its run as soon as
 * it finishes.
 */
const isIdle = (show: UnitProperties): boolean =>
  show.get("Type") === "oneshot" &&
  show.get("RemainAfterExit") !== "yes" &&
  show.get("ActiveState") === "inactive" &&
  show.get("Result") === "success";

/** A unit that waits for its automatic restart has left the failed state, but keeps the result. */
const hasCrashed = (show: UnitProperties): boolean =>
  /^(?:failed|auto-restart)$/.test(show.get("SubState") ?? "") && show.get("Result") !== "success";

function readActivation(show: UnitProperties): Pick<ServiceFacts, "starting" | "awaitsRestart"> {
  if (show.get("ActiveState") !== "activating") return {};
  return isStarting(show) ? { starting: true } : { awaitsRestart: true };
}

const isStarting = (show: UnitProperties): boolean =>
  show.get("ActiveState") === "activating" && show.get("SubState") !== "auto-restart";
