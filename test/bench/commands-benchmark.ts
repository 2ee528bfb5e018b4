/** @module Measures how the CPU time and memory of the commands that need no host grow with the configuration. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { createMessageConnection } from "vscode-languageserver/node";
import { fleetShape, type Shape, shapes } from "./command-shapes.ts";
import type { Benchmark, Figure } from "./figure.ts";
import { type Usage, usageHook } from "./fleet/measure-command.ts";
import { median } from "./measure.ts";

const commands = ["compile", "validate", "graph", "lint", "fmt", "hosts", "console", "lsp"];

/** The smallest cost in seconds that counts for the usual size. Below it, the noise of the start-up would decide the ratio. */
const minCost = 0.05;

/** The usage of one command at the smallest size, which is the start-up, at the usual size, and at ten times that. */
type Round = Readonly<Record<"start" | "usual" | "large", Usage>>;

interface Case {
  readonly shape: Shape;
  readonly command: string;
  readonly rounds: readonly Round[];
  /** The rounds of the earlier build, if there is one. */
  readonly previous: readonly Round[] | undefined;
}

const getGrowth = ({ start, usual, large }: Round): number =>
  (large.processor - start.processor) / Math.max(minCost, usual.processor - start.processor);

/**
 * Prints every command on every shape, with the worst growth first, and returns the worst growth of each shape. `only` is
 * matched against names such as `lint, module calls`.
 */
export const commandsBenchmark: Benchmark = async ({ dist, previous, rounds, only }) => {
  const builds = previous === undefined ? [dist] : [dist, previous];
  const cases: Case[] = [];
  for (const shape of shapes)
    for (const command of commands.filter((name) => only?.test(`${name}, ${shape.name}`) ?? true)) {
      // The language server ends a check after 30 seconds, which 10,000 hosts can exceed.
      if (command === "lsp" && shape === fleetShape) continue;
      // The first run fills the code cache.
      for (const build of builds) await measureCommand(build, command, shape.generate(1));
      const measured = builds.map((): Round[] => []);
      for (let round = 0; round < rounds; round++)
        for (const [i, build] of builds.entries())
          measured[i]!.push(await measureRound(build, command, shape));
      cases.push({ shape, command, rounds: measured[0]!, previous: measured[1] });
      // A round takes long, so its progress is shown.
      console.error(formatCase(cases.at(-1)!));
    }
  cases.sort((a, b) => median(b.rounds.map(getGrowth)) - median(a.rounds.map(getGrowth)));
  for (const one of cases) console.log(formatCase(one));
  const worst = cases.filter((one) => one === cases.find(({ shape }) => shape === one.shape));
  return [
    ...worst.map((one) => ({
      name: `Worst growth for ten times ${one.shape.usualSize.toLocaleString("en")} ${one.shape.name}`,
      unit: "×",
      budget: 12,
      ...readValues(one, getGrowth),
    })),
    ...["validate", "lint"].flatMap((name) =>
      cases
        .filter(({ shape, command }) => shape === fleetShape && command === name)
        .flatMap(listFleetFigures),
    ),
  ];
};

const readValues = (
  { rounds, previous }: Case,
  getValue: (round: Round) => number,
): Pick<Figure, "values" | "previous"> => ({
  values: rounds.map(getValue),
  ...(previous && { previous: previous.map(getValue) }),
});

const listFleetFigures = (one: Case): readonly Figure[] => [
  {
    name: `\`${one.command}\` of 1,000 hosts, CPU time`,
    unit: "s",
    budget: 3,
    ...readValues(one, ({ usual }) => usual.processor),
  },
  {
    name: `\`${one.command}\` of 10,000 hosts, peak memory`,
    unit: "MB",
    budget: 1024,
    ...readValues(one, ({ large }) => large.memory),
  },
];

function formatCase({ shape, command, rounds }: Case): string {
  const format = (getValue: (round: Round) => number, digits: number) =>
    median(rounds.map(getValue)).toFixed(digits).padStart(5);
  const usages = (["start", "usual", "large"] as const).map(
    (size) =>
      `${size} ${format((one) => one[size].processor, 2)} s ${format((one) => one[size].memory, 0)} MB`,
  );
  return `${format(getGrowth, 1)} ×  ${usages.join("  ")}  ${command}, ${shape.name}`;
}

async function measureRound(dist: string, command: string, shape: Shape): Promise<Round> {
  const measure = (size: number) => measureCommand(dist, command, shape.generate(size));
  return {
    start: await measure(1),
    usual: await measure(shape.usualSize),
    large: await measure(shape.usualSize * 10),
  };
}

/** @throws Error if the command fails */
async function measureCommand(
  dist: string,
  command: string,
  files: Readonly<Record<string, string>>,
): Promise<Usage> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  const [project, hook] = [join(directory, "project"), join(directory, "usage.cjs")];
  try {
    writeFileSync(hook, usageHook);
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(project, name)), { recursive: true });
      writeFileSync(join(project, name), content);
    }
    const child = spawn(process.execPath, ["--require", hook, join(dist, "conn3x.cjs"), command], {
      cwd: project,
      timeout: 300_000,
      env: { ...process.env, BENCH_USAGE: directory },
    });
    let errors = "";
    child.stderr.on("data", (chunk) => {
      errors += chunk;
    });
    if (command === "lsp") {
      void checkInEditor(child, project).catch(() => child.kill());
    } else {
      child.stdout.resume();
      child.stdin.end(command === "console" ? "1 + 1\n" : undefined);
    }
    const [status] = await once(child, "close");
    if (status !== 0) throw new Error(`"conn3x ${command}" exited with ${status}:\n${errors.slice(0, 2000)}`);
    return JSON.parse(readFileSync(join(directory, String(child.pid)), "utf8")) as Usage;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Opens the root module with an error that only evaluation finds, waits for its diagnostic, and stops the server. */
async function checkInEditor(server: ChildProcessWithoutNullStreams, project: string): Promise<void> {
  const client = createMessageConnection(server.stdout, server.stdin);
  const path = join(project, "main.circuit.hcl");
  const text = `${readFileSync(path, "utf8")}locals {\n  broken = tonumber("not a number")\n}\n`;
  const reported = new Promise<void>((resolve) =>
    client.onNotification("textDocument/publishDiagnostics", (params) => {
      if (JSON.stringify(params).includes("not a number")) resolve();
    }),
  );
  client.listen();
  const rootUri = pathToFileURL(project).href;
  await client.sendRequest("initialize", { processId: null, rootUri, capabilities: {} });
  await client.sendNotification("initialized", {});
  await client.sendNotification("textDocument/didOpen", {
    textDocument: { uri: pathToFileURL(path).href, languageId: "conn3x", version: 1, text },
  });
  await reported;
  await client.sendRequest("shutdown");
  await client.sendNotification("exit");
}
