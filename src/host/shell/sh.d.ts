/** The text of a shell library without comments and indentation. `scripts/shell-text.mjs` is the loader. */
declare module "*.sh" {
  const text: string;
  // biome-ignore lint/style/noDefaultExport: the loader creates a default export
  export default text;
}
