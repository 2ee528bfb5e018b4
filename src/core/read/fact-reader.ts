/**
 * @module Reads facts so that one question per kind and host is asked, however many objects are asked about.
 *
 * Requests of the same turn of the event loop are sent together; equal subjects once, and those of a query that kinds share
 * in one question for all of them.
 */

import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import { hostOf } from "../../host/login/index.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";
import {
  isResponseError,
  type Lookup,
  lookup,
  type Query,
  type ReadPurpose,
  type ReadResult,
  ResponseError,
  type SplitQuery,
  unreadable,
  withRealNames,
} from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { CommandResponse } from "../../resources/framework/operation.ts";
import type { Plain, PlainObject } from "../../values/plain.ts";
import { askHost, withoutAnswer, writtenUnless } from "../hosts/ask-host.ts";
import { createKnownNames, type KnownNames, withHostIds } from "./known-names.ts";

export interface FactReader {
  /**
   * @param object identifies the subject
   * @param look the purpose: for some, kinds look closer
   * @throws HostError when the host cannot be asked
   */
  read<F, S extends Plain>(
    session: Session,
    kind: Readable<F, S>,
    object: PlainObject,
    look: ReadPurpose,
  ): Promise<ReadResult<F>>;
}

/** The part of a kind that takes part in reading. */
export type Readable<F, S extends Plain> = Pick<StepKind<F, S>, "type" | "facts" | "followUp"> &
  Partial<Pick<StepKind<F, S>, "id">>;

type AnyFacts = Query<unknown, Plain>;

/** The question that is being collected for one kind, or one shared query, on one host. */
interface Batch {
  /** Of the kinds that ask, for logs. */
  readonly types: Set<string>;
  /** Subjects by their text: equal ones are asked about once. */
  readonly subjects: Map<string, Plain>;
  readonly answer: Promise<ReadonlyMap<string, ReadResult<unknown>>>;
}

/** Turns of the event loop: several kinds' questions leave together, since the session collects by turn, too. */
const nextTurn = () => new Promise<void>((resolve) => setImmediate(resolve));

/** @param names learns what hosts call the objects */
export function createFactReader(names: KnownNames = createKnownNames()): FactReader {
  const ask = createBatches();
  return {
    async read<F, S extends Plain>(
      session: Session,
      kind: Readable<F, S>,
      object: PlainObject,
      look: ReadPurpose,
    ): Promise<ReadResult<F>> {
      const subject = kind.facts.subject(object);
      const { type, facts } = kind;
      const acts = look === "act";
      const found =
        acts || facts.split === undefined
          ? await ask(session, type, lookup(facts, subject), acts ? `${type} acts` : type, acts)
          : await joined(facts.split(subject), (part) => ask(session, type, part, part.query, false));
      names.learn(hostOf(session), found.realNames);
      // These names are not learned for the whole host: a database and a user may have the same id.
      return lookCloser(session, kind, object, withHostIds(kind.id, object, found), look);
    },
  };
}

/** @returns a function that adds a subject to the batch with that key, which leaves in the next turn */
function createBatches() {
  const open = new Map<Session, Map<unknown, Batch>>();
  const batchFor = (session: Session, key: unknown, query: AnyFacts, acts: boolean): Batch => {
    const bySession = open.get(session) ?? new Map<unknown, Batch>();
    open.set(session, bySession);
    const existing = bySession.get(key);
    if (existing !== undefined) return existing;
    const [types, subjects] = [new Set<string>(), new Map<string, Plain>()];
    const answer = nextTurn().then(() => {
      bySession.delete(key);
      if (bySession.size === 0) open.delete(session);
      return askAll(session, [...types].join(", "), query, [...subjects], acts);
    });
    const batch = { types, subjects, answer };
    bySession.set(key, batch);
    return batch;
  };
  return async <F>(
    session: Session,
    type: string,
    { query, subject }: Lookup<F>,
    key: unknown,
    acts: boolean,
  ) => {
    const batch = batchFor(session, key, query, acts);
    const text = JSON.stringify(subject);
    batch.types.add(type);
    batch.subjects.set(text, subject);
    return (await batch.answer).get(text) as ReadResult<F>;
  };
}

async function joined<F>(
  { lookups, join }: SplitQuery<F>,
  ask: (part: Lookup<unknown>) => Promise<ReadResult<unknown>>,
): Promise<ReadResult<F>> {
  const answers = await Promise.all(lookups.map(ask));
  try {
    return join(<A>(part: Lookup<A>) => answers[lookups.indexOf(part)] as ReadResult<A>);
  } catch (error) {
    if (!isResponseError(error)) throw error;
    return asUnreadable(error);
  }
}

type Subjects = readonly (readonly [key: string, subject: Plain])[];

/**
 * When the answer cannot be read each object is asked about by itself, so that one object fails and not the whole host. A
 * host that does not answer in time is not asked again.
 */
async function askAll(
  session: Session,
  type: string,
  facts: AnyFacts,
  subjects: Subjects,
  acts: boolean,
): Promise<ReadonlyMap<string, ReadResult<unknown>>> {
  try {
    return await askTogether(session, type, facts, subjects, acts);
  } catch (error) {
    if (!isResponseError(error)) throw error;
    const [first] = subjects;
    if (subjects.length === 1) return new Map([[first![0], asUnreadable(error)]]);
    const answers = await Promise.all(
      subjects.map((subject) => askAll(session, type, facts, [subject], acts)),
    );
    return new Map(answers.flatMap((answer) => [...answer]));
  }
}

/** @param scriptCause the cause that the script has reported, which is more specific than that of the error */
const asUnreadable = (error: ResponseError, scriptCause?: FailureCause): ReadResult<never> =>
  unreadable(withoutEnd(error.message), scriptCause ?? error.failureCause);

/** Converts a timeout into an error of the objects that were queried. Any other error is returned unchanged. */
const timeoutAsAnswerError = (error: unknown): unknown =>
  error instanceof HostError && error.code === "timeout"
    ? new ResponseError(`could not be read in time: ${withoutEnd(error.message)}`, {
        cause: error,
        failureCause: "query-failed",
      })
    : error;

/** A part of a sentence, which has an end of its own: tools end theirs with a stop, with dots, or not. */
const withoutEnd = (text: string): string => text.replace(/[\s.\u2026]+$/u, "");

async function askTogether(
  session: Session,
  type: string,
  facts: AnyFacts,
  subjects: Subjects,
  acts: boolean,
) {
  const asked = subjects.map(([, subject]) => subject);
  const answer = await send(session, `read ${type}`, facts, asked, acts);
  try {
    const found = facts.parse(answer.stdout, asked);
    return new Map(subjects.map(([key], i) => [key, found[i]!]));
  } catch (error) {
    const complaint = answer.stderr.toString("utf8").trim();
    if (!isResponseError(error) || complaint === "") throw error;
    throw new ResponseError(`could not be read: ${complaint.split("\n", 1)[0]}`, {
      cause: error,
      failureCause: answer.cause ?? "query-failed",
    });
  }
}

async function send(
  session: Session,
  purpose: string,
  facts: AnyFacts,
  subjects: readonly Plain[],
  acts: boolean,
) {
  const script = facts.buildScript(subjects, acts);
  if (script.text === "") return nothing;
  if (facts.ownChannel === undefined)
    return session.ask(
      script,
      { purpose, ...(facts.hidesResponse && withoutAnswer) },
      facts.maxResponseBytes?.(subjects.length),
    );
  const { timeout } = facts.ownChannel(subjects);
  try {
    return await session.run({
      script: script.text,
      timeout,
      reads: true,
      written: writtenUnless(true, purpose),
    });
  } catch (error) {
    throw timeoutAsAnswerError(error);
  }
}

const nothing: CommandResponse = { status: 0, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };

async function lookCloser<F, S extends Plain>(
  session: Session,
  { type, followUp: closer }: Readable<F, S>,
  object: PlainObject,
  found: ReadResult<F>,
  look: ReadPurpose,
): Promise<ReadResult<F>> {
  if (closer === undefined || found.state !== "present") return found;
  const question = closer.buildProbe(found.facts, object, look);
  if (question === undefined) return found;
  let answer: CommandResponse | undefined;
  try {
    answer = await askHost(session, question, {
      written: { purpose: `read details of ${type}` },
      reads: true,
    });
    const facts = closer.parse(answer, found.facts);
    return withRealNames({ state: "present", facts }, found.realNames);
  } catch (thrown) {
    const error = timeoutAsAnswerError(thrown);
    if (!isResponseError(error)) throw error;
    // The cause belongs to the message on standard error, which the kinds quote.
    return withRealNames(
      asUnreadable(error, answer?.stderr.length ? answer.cause : undefined),
      found.realNames,
    );
  }
}
