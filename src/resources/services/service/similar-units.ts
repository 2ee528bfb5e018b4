/**
 * @module "Did you mean …?" for a unit that the host does not have.
 */
import { nearest } from "../../../diagnostics/nearest.ts";
import { type Script, script } from "../../../host/shell/script.ts";

const directories = ["/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"];

/** Prints a line `unit PATH` for each unit file of the host, only if one of the units has none. No process is started. */
export const printUnitFiles = (units: readonly string[]): Script => script`[ ! -d /run/systemd/system ] ||
for name in ${units.filter((unit) => !unit.includes("@"))}; do
  for d in ${directories}; do
    if [ -e "$d/$name" ] || [ -e "$d/$name.service" ]; then continue 2; fi
  done
  for d in ${directories}; do printf 'unit %s\n' "$d"/*.service "$d"/*.socket "$d"/*.timer; done
  break
done`;

/** @param text has what {@link printUnitFiles} printed */
export function similarUnit(unit: string, text: string): string | undefined {
  const short = (name: string) => name.replace(/\.service$/, "");
  const files = [...text.matchAll(/^unit .*\/([\w:.-]+)$/gm)].map(([, name = ""]) => name);
  const near = nearest(short(unit), files.map(short));
  return unit.endsWith(".service") ? files.find((name) => short(name) === near) : near;
}
