import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fixtures, type JinjaCase } from "../../differential/jinja/cases.ts";

/** Evaluates Jinja cases in one run of `ansible-playbook`. The results have the form of `evaluateCase`, with null for an error. */
export function evaluateWithAnsible(program: string, cases: readonly JinjaCase[]): (string | null)[] {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-jinja-"));
  try {
    cpSync(fixtures, directory, { recursive: true });
    const sources = cases.map(({ form, source }, i) => {
      if (form !== "file") return source;
      writeFileSync(join(directory, `case${i}.j2`), source);
      return `{{ lookup('template', 'case${i}.j2') }}`;
    });
    // The lookup returns native types, so the last task converts them as the `template` module does.
    const report = `[{% for r in out.results %}{{ (none if r.failed | default(false) else
      ([r.ansible_facts.value] if not is_file[loop.index0] else '' if r.ansible_facts.value is none else r.ansible_facts.value) | string) | to_json }},{% endfor %}0]`;
    const tasks = [
      {
        set_fact: { value: "{{ sources[case_index] }}" },
        loop: [...cases.keys()],
        loop_control: { loop_var: "case_index" },
        register: "out",
        ignore_errors: true,
      },
      {
        copy: { content: report, dest: join(directory, "results.json") },
        vars: { is_file: cases.map(({ form }) => form === "file") },
      },
    ];
    const play = {
      hosts: "localhost",
      gather_facts: false,
      vars_files: ["variables.json"],
      vars: { sources },
      tasks,
    };
    writeFileSync(join(directory, "play.json"), JSON.stringify([play]));
    execFileSync(program, ["play.json"], {
      cwd: directory,
      env: {
        PATH: process.env.PATH,
        HOME: directory,
        LC_ALL: "C.UTF-8",
        ANSIBLE_REMOTE_TMP: join(directory, "tmp"),
      },
      stdio: ["ignore", "ignore", "pipe"],
      maxBuffer: 1 << 28,
    });
    return JSON.parse(readFileSync(join(directory, "results.json"), "utf8")).slice(0, -1);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
