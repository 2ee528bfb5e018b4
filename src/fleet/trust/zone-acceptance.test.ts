import { expect, test } from "vitest";
import { connectMemoryStorage, createMemoryData } from "../testing/memory-storage.ts";
import { recordAcceptance, requireAcceptance } from "./zone-acceptance.ts";

test("permits an apply only after every zone has accepted the same plan and stage", async () => {
  const { objects } = connectMemoryStorage(createMemoryData());
  const shards = ["default", "dmz"].map((zone) => ({ id: `${zone}-1`, zone, hosts: [] }));
  const run = { id: "3f9a1c2b7d10", shards };
  const approval = { plan: "first", signature: "" };
  await recordAcceptance(objects, run, approval, ["default"]);
  await expect(requireAcceptance(objects, run, approval)).rejects.toMatchObject({
    diagnostic: { code: "approval-not-trusted", detail: expect.stringContaining('zone "dmz"') },
  });
  await recordAcceptance(objects, run, approval, ["dmz"]);
  await requireAcceptance(objects, run, approval);
  for (const other of [{ plan: "second" }, { stage: 2 }])
    await expect(requireAcceptance(objects, run, { ...approval, ...other })).rejects.toThrow();
});
