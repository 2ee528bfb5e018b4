/**
 * @module The package manager of Debian and its derivatives: apt-get(8), apt-mark(8), dpkg(1), apt.conf(5).
 *
 * Commands never prompt, and they keep configuration files that have been edited.
 */

import { raw, type Script, script } from "../../../../host/shell/script.ts";
import type { Change, Lists, Lock, PackageManager, Transaction, Wanted } from "../manager.ts";
import { askInstalled, askMore, parseInstalled, parseMore, viewing } from "./query.ts";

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

const functions = script`export DEBIAN_FRONTEND=noninteractive LC_ALL=C
unset LANGUAGE
c3x_apt() {
  c3x_try apt-get -q -y -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold "$@"
}
${viewing}
c3x_simulated() {
  while read -r c3x_verb c3x_name c3x_a c3x_b c3x_rest; do
    case "$c3x_verb $c3x_a" in
      'Inst ['*) c3x_a=\${c3x_a#?}; printf 'change\t%s\t%s\t%s\n' "$c3x_name" "\${c3x_a%]}" "\${c3x_b#?}" ;;
      'Inst '*) printf 'install\t%s\t%s\n' "$c3x_name" "\${c3x_a#?}" ;;
      'Remv '* | 'Purg '*) c3x_a=\${c3x_a#?}; printf 'remove\t%s\t%s\n' "$c3x_name" "\${c3x_a%]}" ;;
      *) continue ;;
    esac
    # shellcheck disable=SC2154 # The script that calls this function sets the variable.
    case "$c3x_holds" in *"
$c3x_name
"*) printf 'held\t%s\n' "$c3x_name" ;; esac
  done
}`;

/**
 * A package whose unpacking was cut off is "half-installed" (dpkg(1), "Package states"). It cannot be configured, and apt does
 * not unpack it again by itself: it is reinstalled, in its own version where that can still be had. One that was unpacked
 * before its dependencies makes apt refuse every other change until those are installed.
 *
 * What still fails is the affair of the package that fails: it may be the very one that is to go.
 */
const repair = script`{
  c3x_try dpkg --force-confdef --force-confold --configure -a
  for c3x_half in $(dpkg-query -W -f '\${db:Status-Abbrev}\${binary:Package}=\${Version}\n' | sed -n 's/^iH.//p'); do
    c3x_apt --no-remove --reinstall install -- "$c3x_half" && continue
    c3x_apt --no-remove --fix-broken install
    c3x_apt --no-remove --reinstall install -- "\${c3x_half%%=*}"
  done
  c3x_apt check || c3x_apt --no-remove --fix-broken install
} 2>/dev/null || :`;

/**
 * An update that got only some of the lists ends with status 0 as well, and renews the directory, unless
 * `APT::Update::Error-Mode` says otherwise, which old versions do not know. The stamp is the one that apt's own timers and
 * other tools read and write.
 */
const lists: Lists = {
  stamp: "/var/lib/apt/periodic/update-success-stamp",
  sources: raw("/etc/apt/sources.list /etc/apt/sources.list.d /etc/apt/sources.list.d/*"),
  refresh: raw(`c3x_apt -o APT::Update::Error-Mode=any update || return
case "
$c3x_out" in *"
W: "* | *"
Err:"* | *"
E: "*) c3x_print_output "$c3x_out" ;; esac
case "
$c3x_out" in *"
Err:"* | *'Failed to fetch'* | *'index files failed to download'*) return 1 ;; esac`),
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
c3x_try c3x_view apt-get -s -q -y${flags} ${verb} -- ${words} || return
printf '%s\n' "$c3x_out" | c3x_simulated`,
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
    *) echo "there is no package $p in the lists of this host" >&2; return 1 ;;
  esac
done`;

const hold = (names: readonly string[]): Script => script`c3x_try apt-mark hold -- ${names}`;

const unhold = (names: readonly string[]): Script => script`c3x_try apt-mark unhold -- ${names}`;

const keep = (names: readonly string[]): Script => script`c3x_try apt-mark manual -- ${names}`;

export const apt: PackageManager = {
  name: "apt",
  allNames: raw("c3x_view apt-cache pkgnames"),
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
