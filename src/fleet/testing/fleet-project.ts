/** @module Compiles small configurations with a `fleet` block in memory. */
import { compileFiles } from "../../compiler/testing/compile-files.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";

/** Returns a circuit with one step, named `a`. */
export const formatCircuit = (name: string, hosts: string, more = ""): string =>
  `circuit "${name}" {\nhosts = ${hosts}\nstep "a" {\nfile {\npath = "/${name}"\ncontent = ""\n}\n}\n${more}\n}\n`;

/** Returns a project that consists of `text`, a backend and a `fleet` block. */
export function compileFleetProject(text: string, shardSize = 2) {
  const settings = `terraform {\nbackend "pg" {}\n}\nfleet {\nshard_size = ${shardSize}\n}\n`;
  const file = new SourceFile("main.circuit.hcl", settings + text);
  return { configuration: compileFiles([file], { directory: ".", kinds }), variables: [] };
}
