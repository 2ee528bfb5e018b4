/** @module Makes `ansible-playbook` available to the `ansible` steps of a test suite. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { beforeAll, vi } from "vitest";
import { findTestProgram } from "../engines/programs.ts";

/** Sets the environment for the enclosing suite. Ansible gathers no facts, so a role may run without Python on the host. */
export function useAnsible(): void {
  beforeAll(() => {
    const program = findTestProgram("ansible-playbook");
    if (program === undefined) throw new Error("These tests need ansible-playbook. Run .ci/install.");
    const home = mkdtempSync(join(tmpdir(), "conn3x-ansible-home-"));
    vi.stubEnv("PATH", [dirname(program), process.env.PATH].join(delimiter));
    vi.stubEnv("ANSIBLE_HOME", home);
    vi.stubEnv("ANSIBLE_GATHERING", "explicit");
    vi.stubEnv("ANSIBLE_PIPELINING", "1");
    return () => {
      vi.unstubAllEnvs();
      rmSync(home, { recursive: true, force: true });
    };
  });
}
