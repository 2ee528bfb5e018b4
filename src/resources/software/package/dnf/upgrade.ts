/** @module Lists the upgrades of dnf and yum. See "Upgrade Command" in dnf(8). */
import { raw, script } from "../../../framework/index.ts";
import type { PackageUpgradeScripts } from "../shared/package-manager.ts";
import { convertRpmArguments, toRpmName } from "../shared/rpm.ts";

/** A filter that adds the old version to each `change` line, because the transaction table omits it. */
const addOldVersions = script`while IFS='	' read -r c3x_does c3x_name c3x_a c3x_b; do
  [ "$c3x_does" != change ] ||
    c3x_a=$(rpm -q --qf '%{EPOCHNUM}:%{VERSION}-%{RELEASE}\n' -- "$(printf %s "$c3x_name" | tr : .)" | sed -n '$s/^0://;$p')
  printf '%s\t%s\t%s\t%s\n' "$c3x_does" "$c3x_name" "$c3x_a" "$c3x_b"
done`;

/** The repositories of Amazon Linux 2023 and later stay at one release, unless the variable `releasever` is "latest". */
const reportLockedRelease = script`if grep -Eqs '^PLATFORM_ID="?platform:al[0-9]' /etc/os-release; then
  grep -qsx latest /etc/dnf/vars/releasever || echo locked-release
fi`;

export function createUpgradeScripts(tool: "dnf" | "yum"): PackageUpgradeScripts {
  const program = raw(tool);
  return {
    supportsSecurityOnly: true,
    // With --cacheonly, a dry run would ignore the temporary lists, and find no upgrades after "dnf clean all".
    prepare: script`c3x_cache=
${program}() { command ${program} --setopt=logdir="$c3x_tmp" \${c3x_cache:+--setopt=cachedir="$c3x_cache"} "$@"; }
c3x_dry_run() { c3x_try c3x_run_dnf --assumeno --setopt=metadata_expire=-1 "$@"; }`,
    // dnf 5 copies the cache of the system by itself.
    fetchTemporaryLists: script`c3x_cache=$c3x_tmp/cache
[ -n "$c3x_dnf5" ] || cp -pR /var/cache/${program} "$c3x_cache" 2>/dev/null
c3x_dnf -q clean expire-cache && c3x_dnf -q --setopt=skip_if_unavailable=0 makecache`,
    // With best=1, the default of RHEL, one package with broken dependencies would fail the whole upgrade.
    simulate: (scope) => script`${convertRpmArguments}
${"names" in scope ? [] : reportLockedRelease}
c3x_dry_run ${tool === "dnf" ? "--setopt=best=0" : "--skip-broken"} ${
      "names" in scope
        ? raw(scope.overridesHold ? '"$c3x_ignore_holds" upgrade' : "upgrade")
        : [
            ...scope.exclude.map((pattern) => `--exclude=${toRpmName(pattern)}`),
            "upgrade",
            ...(scope.securityOnly ? ["--security"] : []),
          ]
    } "$@" || return
printf '%s\n' "$c3x_out" | c3x_skipped=blocked c3x_parse_simulation | ${addOldVersions}`,
    markAutomatic: (names) =>
      tool === "dnf"
        ? script`if [ -n "$c3x_dnf5" ]; then set -- dependency; else set -- remove; fi
c3x_dnf mark "$1" ${names.map(toRpmName)}`
        : script`c3x_try yumdb set reason dep ${names.map(toRpmName)}`,
  };
}
