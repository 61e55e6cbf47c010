# shellcheck shell=bash
# What has run: this computer's table of results, and each suite's last passing commit. Sourced, not run.

PASSED_FILE=molecule/passed.yml

# sources: prints the last commit that changed more than PASSED_FILE, and a + if there are other changes.
sources() {
  local git=(git -c safe.directory='*') commit changes
  commit=$("${git[@]}" log -1 --abbrev=8 --format=%h -- ":!$PASSED_FILE") || commit=none
  changes=$("${git[@]}" status --porcelain -- ":!$PASSED_FILE") || changes=unknown
  echo "$commit${changes:++}"
}

begin_results() {
  SOURCES=$(sources)
  RESULTS=$ARTIFACTS/results.tsv
  [[ -s $RESULTS ]] || printf 'sources\trun\tstep\tresult\tseconds\n' >"$RESULTS"
}

# record NAME STATUS SECONDS
record() {
  local -A words=([0]=passed [77]=skipped)
  printf '%s\t%s\t%s\t%s\t%s\n' "$SOURCES" "$RUN" "$1" "${words[$2]:-failed}" "$3" >>"$RESULTS"
}

# record_pass SUITE: a run counts if it had all tests, and the same committed sources from its start to its end.
record_pass() {
  if [[ $SOURCES == *+ || $SOURCES != "$(sources)" || -n ${PYTEST_ADDOPTS:-} ]]; then
    say "$1: $PASSED_FILE stays as it is, because of uncommitted changes, a new commit or PYTEST_ADDOPTS"
  else
    sed -i "s/^$1:.*/$1: \"$SOURCES\"/" "$PASSED_FILE"
  fi
}

suites() { dirname molecule/*/molecule.yml | cut -d/ -f2; }

# due_suites: prints the suites that have not passed on the present sources.
due_suites() {
  local name present
  present=$(sources)
  for name in $(suites); do
    grep -qxF "$name: \"$present\"" "$PASSED_FILE" || echo "$name"
  done
}
