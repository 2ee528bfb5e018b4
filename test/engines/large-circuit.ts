/** @module Creates a directory with a large circuit and a subdirectory for each of its simulated hosts. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface Size {
  readonly hosts: number;
  readonly steps: number;
  /** The size of each managed file in bytes. */
  readonly bytes: number;
}

/** Writes the circuit and the host directories to `directory`, which must exist and be empty. */
export function writeLargeCircuit(directory: string, size: Size): void {
  for (let host = 0; host < size.hosts; host++)
    mkdirSync(join(directory, "hosts", `h${host}`), { recursive: true });
  writeFileSync(join(directory, "main.circuit.hcl"), circuit(directory, size));
}

function circuit(directory: string, { hosts, steps, bytes }: Size): string {
  const step = (index: number) => `
  step "s${index}" {
    file {
      path    = "${directory}/hosts/\${host.name}/s${index}"
      content = local.content
    }
  }
`;
  return `
locals {
  content = "${"x".repeat(bytes)}"
}

circuit "web" {
  hosts = { for n in range(${hosts}) : "h\${n}" => "192.0.2.\${n}" }
${Array.from({ length: steps }, (_, index) => step(index)).join("")}}
`;
}
