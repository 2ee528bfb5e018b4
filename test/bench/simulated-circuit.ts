/** @module A circuit of `file` steps for simulated hosts. */
import { isIPv4 } from "node:net";

/** Whether the content of each file in {@link simulatedCircuit} contains its host's name or is equal on all hosts. */
export type Workload = "host-dependent" | "uniform";

export const hostName = (index: number): string => `host${index}`;

/**
 * Returns the address of a simulated host. The hosts of the uniform workload have DNS names, so that the address alone
 * determines the content of a host's files.
 */
const formatHostAddress = (index: number, workload: Workload): string =>
  workload === "uniform"
    ? `${hostName(index)}.bench.test`
    : `10.${index >> 16}.${(index >> 8) & 255}.${index & 255}`;

/** Returns the content that {@link simulatedCircuit} declares for a file on the host with the given address. */
export function desiredContent(address: string, path: string): string {
  const [, high = 0, middle = 0, low = 0] = isIPv4(address) ? address.split(".").map(Number) : [];
  return `${path.slice(path.lastIndexOf("/") + 1)} on ${hostName((high << 16) | (middle << 8) | low)}\n`;
}

/** Returns the source of a circuit with the given numbers of simulated hosts and file steps. */
export function simulatedCircuit(
  hosts: number,
  steps: number,
  workload: Workload = "host-dependent",
): string {
  const entries = Array.from(
    { length: hosts },
    (_, i) => `    ${hostName(i)} = "${formatHostAddress(i, workload)}"\n`,
  );
  const name = workload === "uniform" ? hostName(0) : `\${host.name}`;
  const blocks = Array.from(
    { length: steps },
    (_, i) => `  step "s${i}" {
    file {
      path    = "/srv/bench/s${i}"
      content = "s${i} on ${name}\\n"
    }
  }
`,
  );
  return `circuit "bench" {\n  hosts = {\n${entries.join("")}  }\n${blocks.join("")}}\n`;
}
