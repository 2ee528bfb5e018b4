/** @module Reads and writes the objects that the activities and clients of one run exchange through the backend. */
import { randomUUID } from "node:crypto";
import type { Configuration } from "../../compiler/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { HostFailures } from "../../diagnostics/host-failures.ts";
import type { SourceFile } from "../../diagnostics/source.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { computeSha256 } from "../../values/sha256.ts";
import {
  type CombinedPlan,
  decodeGraph,
  encodeGraph,
  type ImportName,
  listSourceFiles,
  type PlanShardResult,
  type ShardNeeds,
  type ShardPlan,
  type ShardRecording,
  type SharedChange,
  type StageCheckpoint,
  type StageEffects,
} from "../shard-engine/index.ts";
import type { ObjectStore } from "../storage/fleet-storage.ts";

/** Refers to immutable data of type `T`. The key is random, because a visible digest would allow guessing secrets. */
export interface BlobReference<T> {
  readonly key: string;
  /** The SHA-256 hash of the encoded data. */
  readonly digest: string;
  /** Never set. It only ties the reference to its type. */
  readonly content?: T;
}

/** The stored imports of one shard. */
export type ImportReferences = ReadonlyMap<ImportName, BlobReference<readonly SharedChange[]>>;

/** The latest result of planning a shard. */
export interface PlannedShard extends Pick<PlanShardResult, "dataReads" | "failedHosts"> {
  readonly round: number;
  readonly hasFailed: boolean;
  readonly needs: ShardNeeds;
  /** The imports that were available. */
  readonly imports: ImportReferences;
  readonly plan: BlobReference<ShardPlan>;
  /** Absent if the shard has nothing to apply. */
  readonly recording: BlobReference<ShardRecording> | undefined;
}

/** The plan of a whole run. Its digest covers everything that the apply depends on. */
export interface FleetPlan {
  readonly combined: CombinedPlan;
  readonly diagnostics: readonly Diagnostic[];
  /** The plans by shard ID. */
  readonly shards: ReadonlyMap<string, Pick<PlannedShard, "plan" | "recording" | "imports">>;
}

/** The facts about all stages so far that must not be hidden from a later stage by deleting a record. */
export interface StageHistory {
  /** The number of entries in the `effects` record of each shard that has one. */
  readonly effectCounts: ReadonlyMap<string, number>;
  /** Whether a stage may have skipped tasks because of a cancellation. */
  readonly wasCancelled: boolean;
}

/** The mutable objects of a run, by the first part of their keys. */
interface RecordTypes {
  /** By shard. */
  readonly planned: PlannedShard;
  /** By round: the shards to plan again, with their new imports. */
  readonly rounds: ReadonlyMap<string, ImportReferences>;
  /** By round: the hosts that `-keep-going` excludes from it. */
  readonly exclusions: HostFailures;
  /** By round: the errors that prevented the plans from being combined. */
  readonly errors: readonly Diagnostic[];
  /** By shard. */
  readonly checkpoints: StageCheckpoint;
  /** By shard: a copy of the checkpoint's effects, which is much smaller and usually absent. */
  readonly effects: readonly StageEffects[];
  /** By `STAGE/SHARD`: marks a stage that a shard has finished. */
  readonly finished: StageHistory;
  /** By name: times on which all shards must agree. */
  readonly times: Date;
}

/** The objects of one run. Every method throws a `BackendError` on failure. */
export class RunRecords {
  readonly objects: ObjectStore;
  /** The beginning of all keys of the run. */
  readonly prefix: string;
  readonly #files: ReadonlyMap<string, SourceFile>;

  /** @param configuration supplies the source files that stored diagnostics refer to */
  constructor(objects: ObjectStore, run: string, configuration: Configuration, prefix = getRunPrefix(run)) {
    this.objects = objects;
    this.prefix = prefix;
    this.#files = listSourceFiles(configuration);
  }

  decode<T>(text: string): T {
    return decodeGraph<T>(text, this.#files);
  }

  async read<K extends keyof RecordTypes>(type: K, name: string | number) {
    const stored = await this.objects.read(`${this.prefix}${type}/${name}`);
    return stored && { record: this.decode<RecordTypes[K]>(stored.text), version: stored.version };
  }

  /** See `ObjectStore.write` for `expected` and the result. */
  write<K extends keyof RecordTypes>(
    type: K,
    name: string | number,
    record: RecordTypes[K],
    expected?: string | null,
  ) {
    return this.objects.write(`${this.prefix}${type}/${name}`, encodeGraph(record), expected);
  }

  /** Returns the names of the existing records of a type. */
  async list(type: keyof RecordTypes): Promise<readonly string[]> {
    const prefix = `${this.prefix}${type}/`;
    return (await this.objects.list(prefix)).map((key) => key.slice(prefix.length));
  }

  /** @param known the references to reuse if one of them has the same content */
  async writeBlob<T>(content: T, known: readonly BlobReference<T>[] = []): Promise<BlobReference<T>> {
    const text = encodeGraph(content);
    const digest = computeSha256(text);
    const existing = known.find((reference) => reference.digest === digest);
    if (existing !== undefined) return existing;
    const key = `${this.prefix}blobs/${randomUUID()}`;
    await this.objects.write(key, text);
    return { key, digest };
  }

  async readBlob<T>(reference: BlobReference<T>): Promise<T> {
    return this.decode<T>(await this.readBlobText(reference));
  }

  /** Returns the encoded data, after checking its digest. */
  async readBlobText({ key, digest }: BlobReference<unknown>): Promise<string> {
    const stored = await this.objects.read(key);
    if (stored !== undefined && computeSha256(stored.text) === digest) return stored.text;
    throw new BackendError(
      "stored-plan-invalid",
      "Stored plan is missing or was modified",
      `The object ${key} in the backend ${stored === undefined ? "does not exist" : "is not the one that the run has stored"}. Start a new run.`,
    );
  }

  async readImports(references: ImportReferences): Promise<ReadonlyMap<ImportName, readonly SharedChange[]>> {
    const lists = [...references].map(
      async ([name, reference]) => [name, await this.readBlob(reference)] as const,
    );
    return new Map(await Promise.all(lists));
  }

  /** Stores the plan of the run, and returns the digest that an approval names. */
  async writePlan(plan: FleetPlan): Promise<string> {
    // The digest is public, so it must not be reproducible from a guess of the content.
    const text = encodeGraph({ ...plan, salt: randomUUID() });
    const digest = computeSha256(text);
    await this.objects.write(`${this.prefix}plans/${digest}`, text);
    return digest;
  }

  readPlan(digest: string): Promise<FleetPlan> {
    return this.readBlob<FleetPlan>({ key: `${this.prefix}plans/${digest}`, digest });
  }
}

export const getRunPrefix = (run: string): string => `runs/${run}/`;

/** Returns the beginning of the keys of a procedure's scratch state for one shard. */
export const getScratchPrefix = (run: string, shard: string): string =>
  `${getRunPrefix(run)}scratch/${shard}/`;
