/**
 * @module Reads facts with one query for each kind and host, regardless of the number of objects.
 *
 * Reads from the same turn of the event loop are sent together, and duplicate subjects are queried once. Kinds that
 * share a query are combined into a single request.
 */

import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import { getHostIdentity } from "../../host/login/index.ts";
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

/** A reader that combines concurrent reads into batched queries. */
export interface FactReader {
  /**
   * Reads the facts about one object from its host.
   * @param object the settings that identify the object
   * @param look the purpose of the read, which determines whether the kind runs a follow-up query
   * @throws HostError if the host cannot be queried
   */
  read<F, S extends Plain>(
    session: Session,
    kind: Readable<F, S>,
    object: PlainObject,
    look: ReadPurpose,
  ): Promise<ReadResult<F>>;
}

/** The members of a kind that are needed to read its facts. */
export type Readable<F, S extends Plain> = Pick<StepKind<F, S>, "type" | "facts" | "followUp"> &
  Partial<Pick<StepKind<F, S>, "id">>;

type AnyFacts = Query<unknown, Plain>;

/** A pending query that collects the subjects for one kind, or for one shared query, on one host. */
interface Batch {
  /** The resource types that use this query, for logging. */
  readonly types: Set<string>;
  /** The subjects to query, keyed by their JSON text to remove duplicates. */
  readonly subjects: Map<string, Plain>;
  readonly answer: Promise<ReadonlyMap<string, ReadResult<unknown>>>;
}

/**
 * Waits for the next turn of the event loop. The session also batches by turn, so the queries of several kinds share a
 * round trip.
 */
const nextTurn = () => new Promise<void>((resolve) => setImmediate(resolve));

/**
 * Creates a fact reader.
 * @param names receives the canonical names that hosts report
 */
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
      names.learn(getHostIdentity(session), found.realNames);
      // Canonical IDs are not recorded for the whole host, because a database and a user may have the same ID.
      return lookCloser(session, kind, object, withHostIds(kind.id, object, found), look);
    },
  };
}

/**
 * Creates a function that adds a subject to the batch with a given key. Each batch is sent in the next turn of the
 * event loop.
 */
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
 * Queries all subjects at once. If the response cannot be parsed, it queries each subject separately, so that one bad
 * object does not fail the others. A `HostError` is not retried.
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

/**
 * Converts a response error into an "unreadable" result.
 * @param scriptCause the cause that the script reported, which is more specific than the error's cause
 */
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

/**
 * Removes trailing full stops, ellipses and whitespace from a tool's message, so that it can be embedded in a sentence.
 */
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
