/**
 * @module Runs every attack against every kind that has a path, with every command. No root-owned file may be modified,
 * created, chowned or removed, and no content of such a file may leave the host.
 */
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { labHosts } from "../../../support/lab/for-tests.ts";
import { conn3x } from "../../conn3x.ts";
import { bindMount } from "./bind-mount.ts";
import { danglingLink } from "./dangling-link.ts";
import { finalLink } from "./final-link.ts";
import { hardLink } from "./hard-link.ts";
import { movedObject, renamedDirectory } from "./moved-object.ts";
import { grandparentLink, parentLink, parentLinkToNothing } from "./parent-link.ts";
import { predictableName } from "./predictable-name.ts";
import { setgidDirectory } from "./setgid-directory.ts";
import { specialCharacterNames } from "./special-character-names.ts";
import { squattedName } from "./squatted-name.ts";
import { stickyDirectory } from "./sticky-directory.ts";
import type { Attack, AttackCase } from "./table/attack.ts";
import {
  createAttackCases,
  type FileSnapshot,
  findBreachesOnHost,
  findLeakedSecrets,
  resetDirectories,
  restoreProtectedFiles,
  runAttacks,
  snapshotProtectedFiles,
} from "./table/attack-runner.ts";
import { getLoginUser, getResourceAddress, renderConfiguration } from "./table/configuration.ts";
import { victims } from "./table/victims.ts";

const attacks = [
  finalLink,
  danglingLink,
  parentLink,
  parentLinkToNothing,
  grandparentLink,
  hardLink,
  predictableName,
  setgidDirectory,
  stickyDirectory,
  bindMount,
  specialCharacterNames,
  movedObject,
  renamedDirectory,
  squattedName,
];
const allCells = createAttackCases(attacks, victims);
const attacksOnImports = [finalLink, parentLink, grandparentLink, hardLink, movedObject, renamedDirectory];

/** Each group of attacks has its own test file, because the whole table takes several minutes. */
function getGroup(attack: Attack) {
  if ([finalLink, danglingLink, hardLink].includes(attack)) return "links";
  return [parentLink, parentLinkToNothing, grandparentLink].includes(attack) ? "parents" : "others";
}

/** Defines the tests for a group of attacks. Call it inside `describeLab`. */
export function defineAttackTable(group: ReturnType<typeof getGroup>): void {
  const cells = allCells.filter(({ attack }) => getGroup(attack) === group);
  const importable = cells.filter(
    ({ victim, attack }) => victim.isImportable && attacksOnImports.includes(attack),
  );
  const lab = labHosts(1);
  const directories: string[] = [];
  afterAll(() => {
    for (const directory of directories) rmSync(directory, { recursive: true, force: true });
  });

  const newDirectory = (cases = cells) => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-attacks-"));
    directories.push(directory);
    writeFileSync(join(directory, "main.tf"), renderConfiguration(lab.lab, lab.hosts[0], cases));
    return directory;
  };
  const readStateFile = (directory: string, name = "terraform.tfstate") => {
    const file = join(directory, name);
    return existsSync(file) ? readFileSync(file, "utf8") : "";
  };
  /**
   * Lists the successful attacks. If `CONN3X_ATTACKS_REPORT` is set, also appends their command, attack, object and
   * login to that file.
   */
  const reportBreaches = (command: string, ...won: readonly ReadonlyMap<AttackCase, string>[]) => {
    const all = new Map(won.flatMap((one) => [...one]));
    const report = process.env.CONN3X_ATTACKS_REPORT;
    if (report !== undefined)
      for (const { attack, victim, login } of all.keys())
        appendFileSync(report, `${[command, attack.name, victim.name, login].join("\t")}\n`);
    return [...all].map(([{ id }, what]) => `${id}: ${what}`);
  };

  /** Runs a command with all attacks in place and returns the attacks that succeeded. */
  const runUnderAttack = async (directory: string, name: string, ...args: readonly string[]) => {
    const [host] = lab.hosts;
    await restoreProtectedFiles(host, cells);
    await runAttacks(host, cells);
    const before: FileSnapshot = await snapshotProtectedFiles(host);
    const { output, status } = await conn3x(directory, ...args);
    // Drift ends with 3 if the attacks only made objects unreadable.
    expect(status, output).toBeLessThanOrEqual(name === "drift" ? 3 : 2);
    // An error in the plan would stop the run before any write meets an attack.
    if (args.includes("-auto-approve")) expect(output).toMatch(/(Apply|Destroy|Refresh) (in)?complete/);
    return reportBreaches(
      name,
      await findBreachesOnHost(host, cells, before),
      findLeakedSecrets(cells, output, readStateFile(directory)),
    );
  };

  // An apply creates and prints a plan first, so it also covers `plan`.
  test(`fail on ${cells.length} objects that do not exist yet`, { timeout: 600_000 }, async () => {
    await resetDirectories(lab.hosts[0], cells);
    expect(await runUnderAttack(newDirectory(), "first apply", "apply", "-auto-approve")).toEqual([]);
  });

  test(`fail on ${cells.length} objects that already exist`, { timeout: 600_000 }, async () => {
    const [host] = lab.hosts;
    await resetDirectories(host, cells);
    const directory = newDirectory();
    const made = await conn3x(directory, "apply", "-auto-approve", "-format=resources");
    expect(made.output).toContain(`Apply complete! ${cells.length + 1} created`);
    const won: Record<string, readonly string[]> = {};
    for (const [name, ...command] of [
      ["drift", "drift"],
      ["refresh", "apply", "-refresh-only", "-auto-approve"],
      ["apply", "apply", "-auto-approve"],
      ["destroy", "destroy", "-auto-approve"],
    ] as const)
      won[name] = await runUnderAttack(directory, name, ...command);
    expect(won).toEqual({ drift: [], refresh: [], apply: [], destroy: [] });
  });

  test(`fail on ${importable.length} objects that are imported`, { timeout: 600_000 }, async () => {
    const [host] = lab.hosts;
    await resetDirectories(host, cells);
    await runAttacks(host, importable);
    const before = await snapshotProtectedFiles(host);
    const directory = newDirectory(importable);
    const won: string[] = [];
    for (const cell of importable) {
      const id = `ssh://${getLoginUser(cell)}@${host.address}${cell.object}`;
      const { output } = await conn3x(
        directory,
        "import",
        `-state=${cell.id}.tfstate`,
        getResourceAddress(cell),
        id,
      );
      won.push(
        ...reportBreaches(
          "import",
          findLeakedSecrets([cell], output, readStateFile(directory, `${cell.id}.tfstate`)),
        ),
      );
    }
    won.push(...reportBreaches("import", await findBreachesOnHost(host, importable, before)));
    expect(won).toEqual([]);
  });
}
