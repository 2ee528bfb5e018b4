/**
 * @module Batches reads, so that a host receives one query per resource type regardless of the number of resources.
 *
 * Reads from the same event loop tick are deduplicated and sent together. Resource types that share a query are
 * combined into a single request.
 */

import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import { getRoute } from "../../host/login/index.ts";
import type { Script } from "../../host/shell/script.ts";
import { HostError, type ReadOnlySession } from "../../host/ssh/index.ts";
import {
  type CompositeFactQuery,
  type FileWrites,
  isResponseError,
  lookup,
  type ReadPurpose,
  type ReadResult,
  ResponseError,
  type SharedFactLookup,
  type SharedFactQuery,
  unreadable,
  withRealNames,
} from "../../resources/framework/fact-query.ts";
import { toObjectRequest, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { ReadableResourceType } from "../../resources/framework/kind.ts";
import type { AnsibleProbe, CommandResponse, Probe } from "../../resources/framework/operation.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { hiddenFileContents, logOptions, queryHost } from "../hosts/query-host.ts";
import { type CanonicalNameCache, createCanonicalNames, withHostIds } from "./canonical-names.ts";
import { getEarlierFacts, recordFacts } from "./earlier-facts.ts";
import { queryAnsible } from "./query-ansible.ts";
import type { RecentRefreshes } from "./recent-refreshes.ts";

/** A reader that combines concurrent reads into batched queries. */
export interface FactReader {
  /**
   * Reads the current state of one object, such as a file or package, from its host.
   * @param object the settings that identify the object
   * @param look the purpose of the read, which determines whether a second, more detailed query is sent. Hooks receive
   *   `remove` as `act` with `isRemoval`.
   * @param writes the change that the read verifies, if it consisted only of file writes. The result may include
   *   `writes.before`, so a wrapper that alters facts must omit this argument.
   * @throws HostError if the host cannot be queried
   */
  read<F, S extends Plain>(
    session: ReadOnlySession,
    kind: ReadableResourceType<F, S>,
    object: PlainObject,
    look: ReadPurpose | "remove",
    writes?: FileWrites<F>,
  ): Promise<ReadResult<F>>;
}

const noSettings = {};

type AnyFactQuery = SharedFactQuery<unknown, Plain>;

/** A query that has not been sent yet. It accumulates the paths, package names or other items to read from one host. */
interface QueryBatch {
  /** The resource types that use this query, for logging. */
  readonly types: Set<string>;
  /** The paths, names or other items to read, deduplicated by their JSON encoding. */
  readonly subjects: Map<string, Plain>;
  readonly results: Promise<ReadonlyMap<string, ReadResult<unknown>>>;
}

/**
 * Waits for the next event loop tick. The SSH session also batches requests per tick, so queries for different resource
 * types share a round trip.
 */
const nextTurn = () => new Promise<void>((resolve) => setImmediate(resolve));

/**
 * Creates a reader that batches queries to hosts.
 * @param names the cache in which to record canonical names, such as resolved symlink paths
 * @param refreshes the store for the queries that set `reusesRefresh`. Without it, no result is reused.
 * @param stopping ends the programs that queries run on the controller
 */
export function createFactReader(
  names: CanonicalNameCache = createCanonicalNames(),
  refreshes?: RecentRefreshes,
  stopping?: AbortSignal,
): FactReader {
  const enqueue = createQueryBatcher();

  /** Queries the host. Thousands of reads can wait at the same time, so a waiting read holds as little as possible. */
  function query<F, S extends Plain>(
    session: ReadOnlySession,
    { type, read: { query: facts } }: ReadableResourceType<F, S>,
    subject: S,
    acts: boolean,
  ): Promise<ReadResult<F>> {
    const split = acts ? undefined : facts.split?.(subject);
    if (split === undefined) {
      const { key, results } = enqueue(
        session,
        type,
        lookup(facts, subject),
        acts ? `${type} acts` : type,
        acts,
      );
      return results.then((all) => all.get(key) as ReadResult<F>);
    }
    const items = split.lookups.map((part) => enqueue(session, type, part, part.query, acts));
    if (items.length === 1)
      return items[0]!.results.then((all) => joinResults(split, [all.get(items[0]!.key)!]));
    return Promise.all(items.map(({ results }) => results)).then((responses) => {
      const parts = items.map(({ key }, i) => responses[i]!.get(key)!);
      return joinResults(split, parts);
    });
  }

  function read<F, S extends Plain>(
    session: ReadOnlySession,
    kind: ReadableResourceType<F, S>,
    object: PlainObject,
    look: ReadPurpose | "remove",
    writes: FileWrites<F> | undefined,
  ): Promise<ReadResult<F>> {
    const { type, settings = noSettings } = kind;
    const { query: facts, followUp } = kind.read;
    const isRemoval = look === "remove" || look === "plan_removal";
    const subject = facts.subject(withDefaults({ settings }, object), isRemoval);
    const acts = look === "act" || look === "remove";
    const store = facts.reusesRefresh ? refreshes : undefined;
    // Every read discards an earlier refresh, so that only the read which directly follows it can use it.
    const recent = store?.take(session, getReadKey(type, subject));
    const complete = (found: ReadResult<F>): ReadResult<F> | Promise<ReadResult<F>> => {
      if (look === "refresh") store?.record(session, getReadKey(type, subject), found);
      names.record(getRoute(session), found.realNames);
      // Canonical IDs are not recorded for the whole host, because a database and a user may have the same ID.
      const named = withHostIds({ settings, id: kind.occupies?.id }, object, found);
      if (named.state !== "present") return named;
      const probe = followUp?.buildProbe({
        ...toObjectRequest({ settings }, object),
        facts: named.facts,
        purpose: acts ? "act" : look,
        isRemoval,
      });
      return probe === undefined ? named : runFollowUpQuery(session, kind, probe, named, stopping);
    };
    const part = writes && facts.narrow?.(subject, writes);
    if (part !== undefined)
      return query(session, kind, part.subject, acts).then((found) =>
        complete(found.state === "present" ? { ...found, facts: part.merge(found.facts) } : found),
      );
    const mayReuse = acts || look === "plan_check";
    if (mayReuse && recent !== undefined) return Promise.resolve(complete(recent as ReadResult<F>));
    return query(session, kind, subject, acts).then(complete);
  }

  return {
    read(session, kind, object, look, writes) {
      try {
        return read(session, kind, object, look, writes);
      } catch (error) {
        return Promise.reject(error);
      }
    },
  };
}

const getReadKey = (type: string, subject: Plain): string => JSON.stringify([type, subject]);

/**
 * Creates a function that queues an item to read, such as a path or package name. Items with the same batch key are
 * sent as one query in the next event loop tick. The function returns the results of the batch and the key of the item.
 */
function createQueryBatcher() {
  const open = new Map<ReadOnlySession, Map<unknown, QueryBatch>>();
  const batchFor = (
    session: ReadOnlySession,
    key: unknown,
    query: AnyFactQuery,
    acts: boolean,
  ): QueryBatch => {
    const bySession = open.getOrInsertComputed(session, () => new Map());
    const existing = bySession.get(key);
    if (existing !== undefined) return existing;
    const types = new Set<string>();
    const subjects = new Map<string, Plain>();
    const results = nextTurn().then(() => {
      bySession.delete(key);
      if (bySession.size === 0) open.delete(session);
      return queryUntilStable(session, [...types].join(", "), query, [...subjects], acts);
    });
    const batch = { types, subjects, results };
    bySession.set(key, batch);
    return batch;
  };
  return (
    session: ReadOnlySession,
    type: string,
    { query, subject }: SharedFactLookup<unknown>,
    batchKey: unknown,
    acts: boolean,
  ) => {
    const { types, subjects, results } = batchFor(session, batchKey, query, acts);
    const key = JSON.stringify(subject);
    types.add(type);
    subjects.set(key, subject);
    return { key, results };
  };
}

function joinResults<F>(
  { lookups, join }: CompositeFactQuery<F>,
  results: readonly ReadResult<unknown>[],
): ReadResult<F> {
  try {
    return join(<A>(part: SharedFactLookup<A>) => results[lookups.indexOf(part)] as ReadResult<A>);
  } catch (error) {
    if (!isResponseError(error)) throw error;
    return asUnreadable(error);
  }
}

type FactQueryItems = readonly (readonly [key: string, subject: Plain])[];

const maxReads = 4;

/** Like {@link queryWithFallback}, but reads a file again if another process has changed it during the read (rule P7). */
async function queryUntilStable(
  session: ReadOnlySession,
  type: string,
  facts: AnyFactQuery,
  subjects: FactQueryItems,
  acts: boolean,
  attempt = 1,
): Promise<ReadonlyMap<string, ReadResult<unknown>>> {
  const results = await queryWithFallback(session, type, facts, subjects, acts);
  const changed = subjects.filter(([key]) => {
    const found = results.get(key);
    return found?.state === "unreadable" && found.cause === "edit-conflict";
  });
  if (changed.length === 0 || attempt === maxReads) return results;
  return new Map([...results, ...(await queryUntilStable(session, type, facts, changed, acts, attempt + 1))]);
}

/**
 * Reads all items of a batch, such as paths or package names, in one query. If the response cannot be parsed, each item
 * is retried separately so that one bad item does not fail the rest. A `HostError` is not retried.
 */
async function queryWithFallback(
  session: ReadOnlySession,
  type: string,
  facts: AnyFactQuery,
  subjects: FactQueryItems,
  acts: boolean,
): Promise<ReadonlyMap<string, ReadResult<unknown>>> {
  try {
    return await querySubjects(session, type, facts, subjects, acts);
  } catch (error) {
    if (!isResponseError(error)) throw error;
    const [first] = subjects;
    if (subjects.length === 1) return new Map([[first![0], asUnreadable(error)]]);
    const results = await Promise.all(
      subjects.map((subject) => queryWithFallback(session, type, facts, [subject], acts)),
    );
    return new Map(results.flatMap((answer) => [...answer]));
  }
}

/**
 * Converts a response error into an "unreadable" result.
 * @param scriptCause the cause that the script reported, which is more specific than the error's cause
 */
const asUnreadable = (error: ResponseError, scriptCause?: FailureCause): ReadResult<never> =>
  unreadable(trimFinalPunctuation(error.message), scriptCause ?? error.failureCause);

/**
 * Converts a timeout into a `ResponseError`, so that only the queried resources fail rather than the whole host. Other
 * errors are returned unchanged.
 */
const timeoutAsResponseError = (error: unknown): unknown =>
  error instanceof HostError && error.code === "timeout"
    ? new ResponseError(`could not be read in time: ${trimFinalPunctuation(error.message)}`, {
        cause: error,
        failureCause: "query-failed",
      })
    : error;

/**
 * Removes trailing full stops, ellipses and whitespace from a tool's message, so that it can be embedded in a sentence.
 */
const trimFinalPunctuation = (text: string): string => text.replace(/[\s.\u2026]+$/u, "");

async function querySubjects(
  session: ReadOnlySession,
  type: string,
  facts: AnyFactQuery,
  subjects: FactQueryItems,
  acts: boolean,
) {
  const queried = subjects.map(([, subject]) => subject);
  const earlier = getEarlierFacts(session, facts, queried);
  const script = facts.buildScript(queried, acts, earlier);
  const answer = await sendQuery(session, `read ${type}`, facts, queried, script);
  try {
    const found = facts.parse(answer.stdout, queried, earlier);
    recordFacts(session, facts, queried, found);
    return new Map(subjects.map(([key], i) => [key, found[i]!]));
  } catch (error) {
    const errorOutput = answer.stderr.toString("utf8").trim();
    if (!isResponseError(error) || errorOutput === "") throw error;
    throw new ResponseError(`could not be read: ${errorOutput.split("\n", 1)[0]}`, {
      cause: error,
      failureCause: answer.cause ?? "query-failed",
    });
  }
}

async function sendQuery(
  session: ReadOnlySession,
  purpose: string,
  facts: AnyFactQuery,
  subjects: readonly Plain[],
  script: Script,
) {
  if (script.text === "") return emptyResponse;
  if (facts.ownChannel === undefined)
    return session.query(
      script,
      { purpose, ...(facts.hidesResponse && hiddenFileContents) },
      facts.maxResponseBytes?.(subjects.length),
    );
  const { timeout } = facts.ownChannel(subjects);
  try {
    return await session.run({
      script: script.text,
      timeout,
      reads: true,
      written: logOptions(true, purpose),
    });
  } catch (error) {
    throw timeoutAsResponseError(error);
  }
}

const emptyResponse: CommandResponse = { status: 0, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };

async function runFollowUpQuery<F, S extends Plain>(
  session: ReadOnlySession,
  { type, read }: ReadableResourceType<F, S>,
  probe: Probe | AnsibleProbe,
  found: Extract<ReadResult<F>, { readonly state: "present" }>,
  stopping: AbortSignal | undefined,
): Promise<ReadResult<F>> {
  let answer: CommandResponse | undefined;
  try {
    const options = { written: { purpose: `read details of ${type}` }, reads: true };
    answer = await (probe.type === "ansible"
      ? queryAnsible(session, probe, stopping)
      : queryHost(session, probe, options));
    const facts = read.followUp!.parse({ response: answer, facts: found.facts });
    return { ...found, facts };
  } catch (thrown) {
    const error = timeoutAsResponseError(thrown);
    if (!isResponseError(error)) throw error;
    // `answer.cause` classifies the script's error message, so only use it if the script wrote to standard error.
    return withRealNames(
      asUnreadable(error, answer?.stderr.length ? answer.cause : undefined),
      found.realNames,
    );
  }
}
