/**
 * @module Defines tests that trigger a kind's diagnostic code through a real plan or apply. A unit test of a hook cannot
 * show that the engine ever calls the hook with the inputs that produce the diagnostic.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { TestHosts } from "../../support/lab/host.ts";
import { conn3xJson, type JsonOutcome } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

/** A situation that triggers a diagnostic. The members are listed in the order of their use. Scripts run as root on the host. */
export interface DiagnosticCase {
  /** Completes the test's title, to distinguish several cases for one code. */
  readonly when?: string;
  /** The login user, which does not use sudo. By default, `deploy` logs in and uses sudo. */
  readonly login?: string;
  /** The files next to the circuit, by relative path. */
  readonly files?: Readonly<Record<string, string>>;
  /** A script that prepares the host. The cases of a test file share the host, so each needs its own paths and names. */
  readonly setUp?: string;
  /** The settings of an earlier apply, which must succeed. */
  readonly earlier?: string;
  /** A script that runs after the earlier apply. */
  readonly drift?: string;
  /** The HCL of the blocks that precede the step in the circuit. See {@link step}. */
  readonly before?: string;
  /** The settings in HCL, separated by semicolons or line breaks. Omit them to remove the step that `earlier` created. */
  readonly settings?: string;
  /** The HCL of the blocks that follow the step in the circuit. */
  readonly after?: string;
  /** The command that must report the code. Defaults to `plan`. For `apply`, the plan must succeed. */
  readonly phase?: "plan" | "apply";
  /** A script that runs between the plan and the apply. */
  readonly beforeApply?: string;
  /** A part of the diagnostic's detail, which shows that the code has the intended cause. */
  readonly detail: string | RegExp;
  /** A script that undoes changes that would affect other cases. It also runs if the test fails. */
  readonly cleanUp?: string;
}

/** Replaces the semicolons outside of strings with line breaks. */
const splitSettings = (settings: string): string =>
  settings.replace(/"(?:[^"\\]|\\.)*"|;/g, (match) => (match === ";" ? "\n" : match));

/** Renders a step block. The settings have the syntax of {@link DiagnosticCase.settings}. */
export const step = (name: string, kind: string, settings: string): string =>
  `step "${name}" {\n${kind} {\n${splitSettings(settings)}\n}\n}\n`;

/** Converts `line` to `conn3x_line` and `data.file` to `data.conn3x_file`. */
const toTypeName = (kind: string): string => kind.replace(/^(data\.)?/, "$1conn3x_");

/** Renders the step under test. A kind such as `command_action` becomes a handler, with a step that notifies it. */
function renderSubject(kind: string, settings: string): string {
  if (!kind.endsWith("_action")) return step("subject", kind, settings);
  const notifier = 'step "notifier" {\nnotify = [handler.subject]\ncommand {\nrun = "true"\n}\n}\n';
  return notifier + step("subject", kind.replace(/_action$/, ""), settings).replace("step", "handler");
}

/** Renders a circuit with the step under test, or a data source if the kind has the form `data.NAME`. */
function renderConfiguration(
  lab: TestHosts,
  kind: string,
  given: DiagnosticCase,
  settings: string | undefined,
): string {
  const host = lab.hosts[0]!;
  const withSudo = renderHostBlocks(lab.lab, [host]);
  const hosts =
    given.login === undefined
      ? withSudo
      : withSudo.replace('"deploy"', `"${given.login}"`).replace(/become +=.*/, "");
  if (kind.startsWith("data.")) {
    const location = `address = "${host.address}"; port = ${host.port}; host_key = "${host.hostKey}"`;
    const ssh = hosts.slice(hosts.indexOf("ssh {")).replace("{", `= {; ${location}`);
    return `data "conn3x_${kind.slice("data.".length)}" "subject" {\n${splitSettings(`${settings}; ${ssh}`)}}\n`;
  }
  const subject = settings === undefined ? "" : renderSubject(kind, settings);
  return `circuit "test" {\n${hosts}${given.before ?? ""}\n${subject}${given.after ?? ""}\n}\n`;
}

const expectSuccess = ({ status, diagnostics }: JsonOutcome): void =>
  expect(status, JSON.stringify(diagnostics, ["code", "summary", "detail"], 2)).toBe(0);

async function runCase(lab: TestHosts, kind: string, given: DiagnosticCase): Promise<JsonOutcome> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-diagnostic-"));
  const runScript = async (script: string | undefined) => {
    if (script !== undefined) await lab.hosts[0]!.must(`set -e\n${script}`);
  };
  onTestFinished(async () => {
    rmSync(directory, { recursive: true, force: true });
    await runScript(given.cleanUp);
  });
  const write = (path: string, content: string) => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), content);
  };
  const writeCircuit = (settings: string | undefined) =>
    write("main.circuit.hcl", renderConfiguration(lab, kind, given, settings));

  for (const [path, content] of Object.entries(given.files ?? {})) write(path, content);
  await runScript(given.setUp);
  if (given.earlier !== undefined) {
    writeCircuit(given.earlier);
    expectSuccess(await conn3xJson(directory, "apply", "-auto-approve"));
  }
  await runScript(given.drift);
  writeCircuit(given.settings);
  if (given.phase !== "apply") return conn3xJson(directory, "plan");
  expectSuccess(await conn3xJson(directory, "plan", "-out=saved.plan"));
  await runScript(given.beforeApply);
  return conn3xJson(directory, "apply", "saved.plan");
}

/**
 * Returns the function that defines a case on the first of the hosts. Name it `triggers`, and pass the kind and the code
 * as literals, because test/integration/repo/diagnostic-codes.test.ts searches for these calls.
 */
export function defineDiagnosticCases(lab: TestHosts) {
  return (kind: string, code: string, given: DiagnosticCase): void => {
    const title = `${kind} reports ${code}${given.when === undefined ? "" : ` when ${given.when}`}`;
    test(title, async () => {
      const { diagnostics } = await runCase(lab, kind, given);
      const detail =
        typeof given.detail === "string"
          ? expect.stringContaining(given.detail)
          : expect.stringMatching(given.detail);
      // Another step of the circuit could report the same code.
      const address = expect.stringContaining(`${toTypeName(kind)}.`);
      expect(diagnostics, JSON.stringify(diagnostics, ["code", "address", "detail"], 2)).toContainEqual(
        expect.objectContaining({ code, address, detail }),
      );
    });
  };
}
