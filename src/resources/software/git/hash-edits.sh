# c3x_hash_edits NAME...
# Prints a line "# edit HASH NAME" for each NAME that is a tracked file or contains one. HASH identifies the differences
# from HEAD in content and mode. An empty NAME stands for the whole checkout.
c3x_hash_edits() {
  for name do
    git --literal-pathspecs -c core.fsmonitor= ls-files --error-unmatch -- "./$name" >/dev/null 2>&1 || continue
    printf '# edit %s %s\n' "$(git --literal-pathspecs -c core.fsmonitor= diff-index -p --binary --ignore-submodules HEAD -- "./$name" 2>&1 | git hash-object --stdin)" "$name"
  done
}
