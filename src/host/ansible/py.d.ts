/** The build imports a Python file as its text. See `scripts/shell-text.mjs`. */
declare module "*.py" {
  const text: string;
  // biome-ignore lint/style/noDefaultExport: the loader creates a default export
  export default text;
}
