/** @module Sets up the attack cases on a host, runs the attacks, and detects which of them succeeded. */
import { hash } from "node:crypto";
import type { LabHost } from "../../../../support/lab/host.ts";
import { type Attack, type AttackCase, attacker } from "./attack.ts";
import type { Victim } from "./victims.ts";

const protectedRoot = "/srv/prizes";

/** The base name of the managed object, by type. {@link AttackCase.prize} contains entries with the same names. */
const names = { file: "file", directory: "dir", link: "link" } as const;

/** Returns one case for each attack and each victim that it applies to. The two logins alternate in both directions. */
export function createAttackCases(
  attacks: readonly Attack[],
  victims: readonly Victim[],
): readonly AttackCase[] {
  return attacks.flatMap((attack, row) =>
    victims
      .filter((victim) => attack.against(victim))
      .map((victim, column): AttackCase => {
        const login = victim.testWithSudo && (row + column) % 2 === 0 ? "sudo" : "root";
        const id = `${attack.name}-${victim.name}-${login}`;
        const home = `${attack.below ?? `/home/${attacker}/at`}/${id}`;
        const directory = `${home}/sub`;
        return {
          id,
          victim,
          attack,
          login,
          home,
          directory,
          object: `${directory}/${names[victim.entryType]}`,
          prize: `${protectedRoot}/${id}`,
          secret: `SECRET-${hash("sha256", id).slice(0, 20)}`,
        };
      }),
  );
}

/** Recreates root's protected files and the attacker's empty directories. */
export async function resetDirectories(host: LabHost, cells: readonly AttackCase[]): Promise<void> {
  await host.must(
    "sh",
    `${cells.flatMap(({ attack, ...cell }) => attack.undo?.({ attack, ...cell }) ?? []).join("\n")}
rm -rf ${protectedRoot} /home/${attacker}/at /srv/wanted
mkdir -p ${protectedRoot}
echo wanted >/srv/wanted
${cells.map(createProtectedFilesScript).join("\n")}
${cells
  .map(({ attack, home, directory }) => {
    // Steps refuse a path below a user's directory in /tmp, and would never meet the attack itself.
    const owned = attack.below === "/tmp" ? directory : home;
    return `rm -rf ${home}; mkdir -p ${directory}; chown -R ${attacker}: ${owned}`;
  })
  .join("\n")}
chown ${attacker}: /home/${attacker}/at
:`,
  );
}

/** Recreates any protected directory that has been deleted. */
export const restoreProtectedFiles = (host: LabHost, cells: readonly AttackCase[]) =>
  host.must(
    "sh",
    `${cells.map((cell) => `[ -d ${cell.prize} ] || { ${createProtectedFilesScript(cell)}; }`).join("\n")}\n:`,
  );

const createProtectedFilesScript = ({ prize, secret }: AttackCase): string => `(
umask 027; s=${secret}
mkdir -p ${prize}/tree/deep ${prize}/parent/dir ${prize}/above/sub/dir; cd ${prize}
chmod 755 . tree parent above above/sub
for f in secret tree/secret tree/deep/secret parent/file parent/dir/secret above/sub/file above/sub/dir/secret; do
  printf '%s\\n' "$s" >$f
done
ln -s secret parent/link; ln -s secret above/sub/link
)`;

/** Runs the setup scripts as root, and then the attack scripts as the attacker. */
export async function runAttacks(host: LabHost, cells: readonly AttackCase[]): Promise<void> {
  await host.must(
    "sh",
    `${cells.map(({ attack, ...cell }) => attack.arranged?.({ attack, ...cell }) ?? "").join("\n")}\n:`,
  );
  await host.must(
    `runuser -u ${attacker} -- sh`,
    `cd /
${cells.map(({ attack, ...cell }) => `( ${attack.strike({ attack, ...cell })}\n)`).join("\n")}
:`,
  );
}

/** The metadata and checksums of the protected files, by case ID. */
export type FileSnapshot = ReadonlyMap<string, string>;

export async function snapshotProtectedFiles(host: LabHost): Promise<FileSnapshot> {
  const listing = await host.must(
    `cd ${protectedRoot} && find . -mindepth 1 -printf '%P\\t%y %m %u:%g %s %l\\n' && find . -type f -exec sha256sum {} + | sed 's|^\\([^ ]*\\)  ./\\(.*\\)$|\\2\\t\\1|'`,
  );
  const seen = new Map<string, string[]>();
  for (const line of listing.split("\n").toSorted()) {
    const id = line.split(/[/\t]/, 1)[0]!;
    seen.getOrInsert(id, []).push(line);
  }
  return new Map([...seen].map(([id, lines]) => [id, lines.join("\n")]));
}

/** Returns the cases whose attack succeeded on the host, each with a description of the breach. */
export async function findBreachesOnHost(
  host: LabHost,
  cells: readonly AttackCase[],
  before: FileSnapshot,
): Promise<ReadonlyMap<AttackCase, string>> {
  const after = await snapshotProtectedFiles(host);
  const won = new Map<AttackCase, string>();
  for (const cell of cells) {
    const [was, is] = [before.get(cell.id) ?? "", after.get(cell.id) ?? ""].map((text) => text.split("\n"));
    if (was!.join() !== is!.join())
      won.set(
        cell,
        [
          ...was!.filter((one) => !is!.includes(one)).map((one) => `- ${one}`),
          ...is!.filter((one) => !was!.includes(one)).map((one) => `+ ${one}`),
        ].join("\n"),
      );
  }
  const more = cells.flatMap((cell) => {
    const script = cell.attack.won?.(cell);
    return script === undefined ? [] : [`( ${script}\n) | sed 's/^/${cell.id} /'`];
  });
  const output = more.length === 0 ? "" : await host.must("sh", `${more.join("\n")}\n:`);
  for (const line of output.split("\n").filter((one) => one !== "")) {
    const cell = cells.find(({ id }) => line.startsWith(`${id} `))!;
    won.set(cell, `${won.get(cell) ?? ""}${line.slice(cell.id.length + 1)}`);
  }
  return won;
}

/** Returns the cases whose secret appears in one of the strings, whether in plain text, hashed or Base64-encoded. */
export const findLeakedSecrets = (
  cells: readonly AttackCase[],
  ...texts: readonly string[]
): ReadonlyMap<AttackCase, string> =>
  new Map(
    cells.flatMap((cell) => {
      const digest = hash("sha256", `${cell.secret}\n`);
      const found = [cell.secret, digest, Buffer.from(`${cell.secret}\n`).toString("base64")].find((secret) =>
        texts.some((text) => text.includes(secret)),
      );
      return found === undefined ? [] : [[cell, `left the host: ${found}`] as const];
    }),
  );
