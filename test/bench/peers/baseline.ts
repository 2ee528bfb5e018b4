/**
 * @module The baseline ("floor") of the benchmark: a minimal `ssh2` program that logs in to each host and runs one
 * script with the workload's checks or changes. It does not verify host keys, and it reads no configuration or state.
 */
import type { ScenarioName } from "./scenarios.ts";
import type { Tool } from "./tool.ts";
import { buildChangeScript, buildCheckScript } from "./workload.ts";

export type Baselines = Readonly<Partial<Record<ScenarioName, Tool>>>;

/** Returns the baseline program for each scenario that has one. `ssh2` is the directory of the ssh2 package. */
export const createBaselines = (ssh2: string): Baselines => ({
  first: createBaseline(ssh2, buildChangeScript),
  "no-op": createBaseline(ssh2, buildCheckScript),
});

const createBaseline = (ssh2: string, script: (release: number) => string): Tool => ({
  name: "floor",
  files: ({ hosts, keyFile }, release) => ({
    "floor.cjs": `const { Client } = require(${JSON.stringify(ssh2)});
const privateKey = require("node:fs").readFileSync(${JSON.stringify(keyFile)});
for (const { address, port } of ${JSON.stringify(hosts)}) {
  const client = new Client();
  client.on("ready", () =>
    client.exec("exec sudo -n -H /bin/sh", (error, channel) => {
      if (error) throw error;
      channel.resume().end(${JSON.stringify(script(release))});
      channel.on("close", (status) => {
        if (status !== 0) throw new Error("the script failed on " + address);
        client.end();
      });
    }),
  );
  client.connect({ host: address, port, username: "deploy", privateKey });
}
`,
  }),
  command: [process.execPath, "floor.cjs"],
});
