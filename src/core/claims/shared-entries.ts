/**
 * @module Finds the instances that still need an entry which another instance has added to a file (G4), such as a `line`
 * step with the assignment of a `sysctl` step.
 */
import type { ClaimKey } from "../../resources/framework/claim.ts";
import { groupBy } from "../../values/group-by.ts";
import type { InstanceObjectIdentity } from "../objects/object-identity.ts";
import { getPathClaims } from "../objects/path-conflicts.ts";
import { applyEditOrKeep, type EntryEdit, emptyFile, getFileKey } from "./entry-conflicts.ts";
import { type FileEditor, getFileEditors } from "./instance-claims.ts";

type AddressedInstance = InstanceObjectIdentity & { readonly address: string };

/** An entry that an instance adds to a file. */
interface Entry<I> {
  readonly instance: I;
  /** A key that identifies the file by its resolved path and its host. */
  readonly file: string;
  readonly edit: EntryEdit;
  /** The name of the list item, if the instance adds one entry for each item. */
  readonly item?: string;
}

/** The entries of the instances that stay in the configuration. */
export interface DeclaredEntries<I> {
  /** Finds an instance that writes the same entry as a removed one. A list is shared only if all its items are. */
  findHolder(removed: I): I | undefined;
  /** Returns a key of the form `item:NAME` for each list item of a stored instance that another instance writes too. */
  listSharedKeys(stored: I): readonly ClaimKey[];
}

/** Returns the entries that an instance adds to files. An instance that only removes an entry has none. */
const listEntries = <I extends AddressedInstance>(instance: I): readonly Entry<I>[] =>
  getPathClaims({ ...instance, marks: [], subject: instance }).flatMap((one) => {
    const { edit, listItems } = one.declared ?? {};
    const entries = listItems?.() ?? (edit && edit(emptyFile).length > 0 ? [{ edit }] : []);
    return entries.map((entry) => ({ ...entry, instance, file: getFileKey(one) }));
  });

function writesEntry(editor: FileEditor<AddressedInstance>, { edit }: Entry<unknown>): boolean {
  const content = applyEditOrKeep(editor, emptyFile);
  return edit(content).equals(content);
}

const getItemKey = ({ file, item }: Entry<unknown>): string => `${file} ${item}`;

/** Indexes the entries and file edits of the instances that exist after the apply. */
export function indexDeclaredEntries<I extends AddressedInstance>(
  declared: readonly I[],
): DeclaredEntries<I> {
  const entries = declared.flatMap(listEntries);
  const byFile = groupBy(entries, ({ file }) => file);
  const byItem = groupBy(
    entries.filter(({ item }) => item !== undefined),
    getItemKey,
  );
  const editors = groupBy(declared.flatMap(getFileEditors), ({ file }) => file);
  const listWriters = (entry: Entry<I>): readonly I[] =>
    [
      ...(byItem.get(getItemKey(entry)) ?? []),
      ...(editors.get(entry.file) ?? []).filter((editor) => writesEntry(editor, entry)),
    ].map(({ instance }) => instance);
  /** Returns the entries that the planned version of an instance no longer has, each with the instance that keeps it. */
  const listReleased = (stored: I) =>
    listEntries(stored).flatMap((entry) => {
      const writers = listWriters(entry);
      return writers.some(({ address }) => address === stored.address)
        ? []
        : { ...entry, holder: writers[0] };
    });
  return {
    findHolder(removed) {
      const [editor] = getFileEditors(removed);
      if (editor !== undefined)
        return byFile.get(editor.file)?.find((entry) => writesEntry(editor, entry))?.instance;
      const released = listReleased(removed);
      const deletesItem = released.some(({ item, holder }) => item !== undefined && holder === undefined);
      return deletesItem ? undefined : released.find(({ holder }) => holder !== undefined)?.holder;
    },
    listSharedKeys: (stored) =>
      listReleased(stored).flatMap(({ item, holder }) => (item && holder ? [[`item:${item}`]] : [])),
  };
}
