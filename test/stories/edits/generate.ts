/** @module Generates sequences of edits. They depend only on the seed, and not on the engine or on any result. */
import { isDeepStrictEqual } from "node:util";
import { bundleServices, createBundle, createSite, updateHandlers } from "./bundles.ts";
import {
  type Circuit,
  type Configuration,
  expand,
  listCircuits,
  moduleKey,
  vendorService,
} from "./configuration.ts";
import { basicEdits, type Edit } from "./edits.ts";
import { describeFreshHost } from "./fresh-host.ts";
import { isReasonable } from "./is-reasonable.ts";
import { createRandom, type Random } from "./random.ts";

/** With `handler`, every start and reload of a service fails. With `outage`, the host refuses SSH connections. */
export type Fault = "handler" | "outage";

export interface Apply {
  readonly description: string;
  readonly configuration: Configuration;
  readonly fault?: Fault;
}

/** The applies of one edit. The last one has no fault, and the oracle judges its result. */
export type Round = readonly Apply[];

export interface Sequence {
  readonly start: Configuration;
  readonly rounds: readonly Round[];
}

const roundsPerSequence = 10;

function generateStart(random: Random): Configuration {
  for (;;) {
    const names = random.chance(40) ? ["base"] : ["base", "web"];
    const circuits = names.map((id): Circuit => ({ id, members: [], handlers: [] }));
    const configuration = { circuits, hasDependsOn: random.chance(50) };
    for (const circuit of [circuits[0]!, circuits.at(-1)!])
      circuit.members.push(...createBundle(random, random.pick(bundleServices)!));
    // The second circuit often relies on an account that the first one creates.
    for (const { members } of listCircuits(circuits.slice(1))) {
      const index = members.findIndex(
        (member) => member.kind === "user" && !member.service.includes(moduleKey),
      );
      if (index >= 0 && random.chance(70)) circuits[0]!.members.push(...members.splice(index, 1));
    }
    const services = [vendorService, ...expand(configuration).steps.map(({ service }) => service)];
    random.pick(circuits)!.members.push(createSite(random, random.pick(services)!));
    updateHandlers(random, configuration);
    if (isReasonable(configuration)) return configuration;
  }
}

function generateEdit(random: Random, edits: readonly Edit[], before: Configuration): Apply {
  for (;;) {
    // An edit gets several attempts, or the edits that are rarely reasonable would hardly occur.
    const edit = random.pick(edits)!;
    for (let attempt = 0; attempt < 20; attempt++) {
      const configuration = structuredClone(before);
      const description = edit(random, configuration);
      if (description === undefined) continue;
      updateHandlers(random, configuration);
      if (isReasonable(configuration)) return { description, configuration };
    }
  }
}

function generateRound(random: Random, edits: readonly Edit[], before: Configuration): Round {
  let apply = generateEdit(random, edits, before);
  if (random.chance(30)) {
    const { description, configuration } = generateEdit(random, edits, apply.configuration);
    apply = { description: `${apply.description} and ${description}`, configuration };
  }
  const changesHost = !isDeepStrictEqual(describeFreshHost(before), describeFreshHost(apply.configuration));
  if (!changesHost || !random.chance(30)) return [apply];
  const next = random.chance(50)
    ? generateEdit(random, edits, apply.configuration)
    : { description: "apply again", configuration: apply.configuration };
  return [{ ...apply, fault: random.chance(60) ? "handler" : "outage" }, next];
}

/** Generates sequences with `count` rounds in total. A larger count extends the sequences of a smaller one. */
export function generateSequences(count: number, seed: number, edits = basicEdits): readonly Sequence[] {
  return Array.from({ length: Math.ceil(count / roundsPerSequence) }, (_, index) => {
    const random = createRandom(seed * 1000 + index);
    const start = generateStart(random);
    const rounds: Round[] = [];
    while (rounds.length < Math.min(roundsPerSequence, count - index * roundsPerSequence))
      rounds.push(generateRound(random, edits, rounds.at(-1)?.at(-1)?.configuration ?? start));
    return { start, rounds };
  });
}
