/**
 * @module The package manager of Debian and its derivatives: apt-get(8), apt-mark(8), dpkg(1), apt.conf(5).
 *
 * Commands never prompt, and they keep configuration files that have been edited.
 */

import { lines, raw, type Script, script } from "../../../framework/index.ts";
import type { Change, Lists, Lock, PackageManager, Transaction, Wanted } from "../manager.ts";
import aptLibrary from "./apt.sh";
import { askInstalled, askMore, parseInstalled, parseMore, readOnlyFunctions } from "./query.ts";
import refreshScript from "./refresh.sh";
import repairScript from "./repair.sh";

/** apt's own `DPkg::Lock::Timeout` covers not all of the locks, and exists from apt 1.9.11 only. */
const lock: Lock = {
  locked: raw(
    "*'Could not get lock'* | *'Unable to lock'* | *'Unable to acquire'* | *'locked by another process'*",
  ),
  // Complaints, what stands behind one space, and the packages that provide a name.
  reporting: raw(
    "sed -nE '/ is a virtual package provided by:$/,/^You should/{p;d;}; /^(E|W|Err|dpkg):|^ [^ ]/p' | grep .",
  ),
};

const functions = lines([raw(aptLibrary), readOnlyFunctions]);

const repair = raw(repairScript);

/**
 * An update that got only some of the lists ends with status 0 as well, and renews the directory, unless
 * `APT::Update::Error-Mode` says otherwise, which old versions do not know. The stamp is the one that apt's own timers and
 * other tools read and write.
 */
const lists: Lists = {
  stamp: "/var/lib/apt/periodic/update-success-stamp",
  sources: raw("/etc/apt/sources.list /etc/apt/sources.list.d /etc/apt/sources.list.d/*"),
  refresh: raw(refreshScript),
  curable: raw(
    "*'404 '* | *'Failed to fetch'* | *'Unable to locate'* | *'was not found'* | *'no installation candidate'*",
  ),
};

function transaction({ verb, packages, overHold }: Change): Transaction {
  const words = packages.map(({ name, version }) => (version === undefined ? name : `${name}=${version}`));
  const downgrades = packages.some(({ version }) => version !== undefined) ? " --allow-downgrades" : "";
  const flags = raw(`${downgrades}${overHold ? " --allow-change-held-packages" : ""}`);
  const names = packages.map(({ name }) => name);
  return {
    ...(verb === "install" ? { known: known(names) } : {}),
    ...(verb === "install" &&
      !overHold &&
      packages.every(isLiteral) && {
        guarded: {
          act: script`c3x_apt --no-remove install -- ${names}`,
          refused: raw("*'E: Packages need to be removed but'* | *'E: Unable to locate package'*"),
        },
      }),
    // What is held is asked only where apt is allowed to change it.
    simulate: script`c3x_holds=${overHold ? raw('"\n$(apt-mark showhold)\n"') : raw("")}
c3x_try c3x_read_only apt-get -s -q -y${flags} ${verb} -- ${words} || return
printf '%s\n' "$c3x_out" | c3x_parse_simulation`,
    act: script`if [ -n "$c3x_removes" ]; then set --; else set -- ${verb === "install" ? raw("--no-remove") : raw("")}; fi
c3x_apt "$@"${flags} ${verb} -- ${words}`,
  };
}

/** Whether apt can take it for nothing but the name of one package. With `-y` it changes none that is held. */
const isLiteral = ({ name, version }: Wanted): boolean =>
  version === undefined && /^[a-z0-9][a-z0-9-]*[a-z0-9]$/.test(name);

/**
 * A name that no package has is reported here: apt would take it for a pattern, and a `+` at its end for a verb. A name that
 * several packages provide is apt's to refuse.
 */
const known = (names: readonly string[]): Script => script`c3x_known=$(apt-cache policy -- ${names})
c3x_arch=:$(dpkg --print-architecture)
for p in ${names}; do
  case "
$c3x_known
" in
    *"
$p:
"* | *"
\${p%"$c3x_arch"}:
"*) ;;
    *) echo "the host's package lists do not contain $p" >&2; return 1 ;;
  esac
done`;

const hold = (names: readonly string[]): Script => script`c3x_try apt-mark hold -- ${names}`;

const unhold = (names: readonly string[]): Script => script`c3x_try apt-mark unhold -- ${names}`;

const keep = (names: readonly string[]): Script => script`c3x_try apt-mark manual -- ${names}`;

export const apt: PackageManager = {
  name: "apt",
  allNames: raw("c3x_read_only apt-cache pkgnames"),
  ask: askInstalled,
  parse: parseInstalled,
  askMore,
  parseMore,
  lock,
  functions,
  repair,
  lists,
  transaction,
  hold,
  unhold,
  keep,
};
