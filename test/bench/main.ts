/**
 * @module The entry point of `npm run bench -- NAME`. README.md describes each benchmark. Without a name, it
 * runs all benchmarks that have budgets.
 */
import { benchmarks } from "./benchmarks.ts";
import { type EngineWork, runEngine } from "./engine.ts";
import { hostileServersBench } from "./hostile-servers.ts";
import { lspBench } from "./lsp-bench.ts";
import { peersBench } from "./peers/peers-bench.ts";
import { runBenchmarks } from "./run-benchmarks.ts";
import { runSshBenchHost, sshBench } from "./ssh-bench.ts";
import { startBench } from "./start-bench.ts";

async function main(argv: string[]): Promise<void> {
  const name = argv[0]?.startsWith("-") ? undefined : argv[0];
  const args = name === undefined ? argv : argv.slice(1);
  if (name !== undefined && Object.hasOwn(benchmarks, name)) return runBenchmarks([name], args);
  switch (name) {
    case undefined:
      return runBenchmarks(Object.keys(benchmarks), args);
    case "start":
      return startBench();
    case "peers":
      return peersBench(args);
    case "ssh":
      return sshBench();
    case "lsp":
      return lspBench();
    case "hostile":
      return hostileServersBench();
    // The benchmarks above start the following commands as child processes.
    case "engine":
      return console.log(JSON.stringify(await runEngine(args[0]!, args[1] as EngineWork)));
    case "ssh-host":
      return runSshBenchHost();
    default:
      throw new Error(
        `Unknown benchmark "${name}". Valid names are ${Object.keys(benchmarks).join(", ")}, start, peers, ssh, lsp and hostile.`,
      );
  }
}

main(process.argv.slice(2)).catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
});
