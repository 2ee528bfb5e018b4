/** @module Records the ciphertexts and other inputs of the applied settings, for later plans with `-untrusted`. */
import { createSlowHasher, recordAppliedInputs } from "../../core/index.ts";
import { splitResourceAddress } from "../../values/address.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { once } from "../../values/memoize.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { isNull } from "../../values/value.ts";
import { InputTracer } from "../evaluate/ciphertexts/input-tracer.ts";
import { replaceProviderData } from "../state/stored-divisions.ts";
import type { ApplyContext } from "./apply-context.ts";

/** Updates the records of all selected instances, including unchanged ones, so that no plan needs an update for them. */
export async function storeAppliedInputs(context: ApplyContext): Promise<void> {
  const { loaded, decided, scopes, store, values } = context;
  if (decided.plan.mode !== "normal" || loaded.configuration.procedure || context.signal?.aborted) return;
  const tracer = InputTracer.create(loaded, scopes);
  if (tracer === undefined) return;
  const hashes = createSlowHasher();
  for (const { loaded: block, wanted, resource, key, self, type } of decided.others) {
    // The secrets of an unselected instance may need a key that the run does not have.
    if (block === undefined || wanted === undefined) continue;
    const stored = store.state.get(resource, key);
    const object = values.instance(resource, key);
    if (stored === undefined || store.begun.isUpdating(resource, key)) continue;
    if (object === undefined || isNull(object) || !isWhollyKnown(object)) continue;
    const digests = tracer.digestSettings(block, self);
    if (digests.size === 0) continue;
    const getConfig = once(
      () => unmarkDeep(block.decoder.decode(scopes.scope(self, [], block.module), () => {})).value,
    );
    const instance = {
      schema: type.schema,
      object: unmarkDeep(object).value,
      private: stored.private,
      digests,
    };
    const recorded = await recordAppliedInputs(hashes, instance, getConfig);
    if (recorded === undefined) continue;
    const { module, name } = splitResourceAddress(resource);
    store.put(type.name, name, { ...stored, private: replaceProviderData(stored.private, recorded) }, module);
  }
}
