/**
 * X11: an exception from a bug in a kind may quote any of the kind's inputs. These tests check that no sensitive value
 * reaches the output or the stack trace in any phase.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createProvider } from "../../core/create-provider.ts";
import { scriptedSession } from "../../core/testing/session.ts";
import { getStackTrace } from "../../diagnostics/internal-error.ts";
import { defineStep } from "../../resources/framework/define-step.ts";
import { emptyQuery } from "../../resources/framework/fact-query.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { onRemove } from "../../resources/framework/settings.ts";
import { string } from "../../values/schema/schema.ts";
import { startRun } from "../embedded/run.ts";
import type { Event } from "../event.ts";
import { parseTestConfiguration } from "../testing/configuration.ts";

const secret = "pl4nted";
const text = { description: "" };

const phases = ["check", "plan", "changed", "observe", "operate", "outcome", "remove"] as const;
type Phase = (typeof phases)[number];

/** Creates a kind that throws in the selected phase, with its input in the error message. */
function createThrowingKind(phase: () => Phase | undefined): Kind {
  const breakIn = (one: Phase, { content }: { readonly content: unknown }): void => {
    if (phase() === one) throw new TypeError(`no such thing as ${String(content)}`);
  };
  const kind = defineStep({
    name: "breaking",
    description: "For tests.",
    settings: { content: string({ ...text, required: true, observed: true }), on_remove: onRemove },
    occupies: { id: { from: [], format: () => "it" } },
    validate: ({ config }) => {
      breakIn("check", config);
      return [];
    },
    read: {
      query: emptyQuery,
      values: ({ settings }) => {
        breakIn("observe", settings);
        return {};
      },
    },
    plan: {
      modify: ({ diff }) => breakIn("plan", { content: diff.get("content") }),
      decide: ({ planned, changes }) => {
        breakIn("changed", planned);
        return changes.length > 0 ? "update" : "none";
      },
    },
    apply: ({ desired }) => {
      breakIn("operate", desired);
      return [];
    },
    execution: {
      result: ({ settings }) => {
        breakIn("outcome", settings);
        return { attributes: {}, changed: true };
      },
    },
    delete: ({ prior }) => {
      breakIn("remove", prior);
      return [];
    },
  });
  return { ...kind, type: "test_breaking" };
}

const configured = `
variable "secret" {
  sensitive = true
}
resource "test_breaking" "it" {
  content   = var.secret
  on_remove = "delete"
  ssh = {
    address = "192.0.2.1"
  }
}
`;

test.each(phases)("X11: hides sensitive values when a kind throws in the %s phase", async (phase) => {
  const folder = mkdtempSync(join(tmpdir(), "conn3x-defect-"));
  let failingPhase: Phase | undefined;
  const kinds = new Map([["test_breaking", createThrowingKind(() => failingPhase)]]);
  const run = async (source: string, value: string): Promise<string> => {
    const events: Event[] = [];
    const session = scriptedSession();
    const startedRun = await startRun({
      configuration: parseTestConfiguration(source),
      provider: createProvider({ kinds, sessions: { session: () => session, close: async () => undefined } }),
      variables: source === "" ? [] : [{ name: "secret", text: value, source: "-var" }],
      statePath: join(folder, "terraform.tfstate"),
      mode: "normal",
      refresh: true,
      lockTimeout: 0,
      events: (event) => events.push(event),
      parallelism: 1,
    });
    const outcome = startedRun.plan && (await startedRun.apply());
    await startedRun.close();
    const diagnostics = [...startedRun.diagnostics, ...(outcome?.diagnostics ?? [])];
    return JSON.stringify([events, diagnostics, diagnostics.map(getStackTrace)]);
  };
  try {
    await run(configured, `${secret}-old`);
    failingPhase = phase;
    const shown = await run(phase === "remove" ? "" : configured, `${secret}-new`);
    expect(shown).toContain("TypeError at breakIn");
    expect(shown).not.toContain("no such thing");
    expect(shown).not.toContain(secret);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
