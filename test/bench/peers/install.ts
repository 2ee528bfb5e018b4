/**
 * @module Installs the tools that Conn3x is compared with. Each has its own Python virtual environment, cached outside
 * the repository.
 */
import { existsSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { online } from "../../support/lab/online.ts";
import { must } from "../../support/lab/run.ts";
import { ansible } from "./ansible.ts";
import { pyinfra } from "./pyinfra.ts";
import type { Tool } from "./tool.ts";

interface Peer {
  /** The requirement specifiers for `pip install`. */
  readonly requirements: readonly string[];
  tool(bin: string): Promise<Tool>;
}

const peers: Readonly<Record<string, Peer>> = {
  pyinfra: { requirements: ["pyinfra==3.10.0"], tool: async (bin) => pyinfra(join(bin, "pyinfra")) },
  mitogen: {
    requirements: ["ansible-core==2.21.6", "mitogen==0.3.54"],
    async tool(bin) {
      const home = await must([
        join(bin, "python"),
        "-c",
        "import ansible_mitogen as m; print(m.__path__[0])",
      ]);
      return ansible(join(bin, "ansible-playbook"), join(home.trim(), "plugins/strategy"));
    },
  },
  ansible: {
    requirements: ["ansible-core==2.22.0"],
    tool: async (bin) => ansible(join(bin, "ansible-playbook")),
  },
};

export const peerNames = Object.keys(peers);

/**
 * Installs a tool with the interpreter in `$PYTHON` (default `python3`). ansible-core requires Python 3.13 or newer.
 * @returns the tool and its version. If the installation fails, `tool` is absent and `version` describes the failure.
 */
export async function installPeer(name: string): Promise<{ readonly tool?: Tool; readonly version: string }> {
  const peer = peers[name];
  if (peer === undefined) throw new Error(`Unknown tool "${name}". Valid names are ${peerNames.join(", ")}.`);
  const cache = process.env.CONN3X_CACHE || join(homedir(), ".cache/conn3x");
  const directory = join(cache, "peers", peer.requirements.join("-").replaceAll("==", "-"));
  const complete = join(directory, "complete");
  try {
    if (!existsSync(complete)) {
      await must([process.env.PYTHON || "python3", "-m", "venv", "--clear", directory]);
      await must(
        online([
          join(directory, "bin/pip"),
          "install",
          "--quiet",
          "--disable-pip-version-check",
          ...peer.requirements,
        ]),
      );
      writeFileSync(complete, "");
    }
    const python = (await must([join(directory, "bin/python"), "--version"])).trim();
    const version = `${peer.requirements.join(" with ").replaceAll("==", " ")} on ${python}`;
    return { tool: await peer.tool(join(directory, "bin")), version };
  } catch (error) {
    console.error((error as Error).message);
    return {
      version: `${name} was skipped because it could not be installed (set PYTHON to use another interpreter)`,
    };
  }
}
