# shellcheck shell=bash
# The table of results that bin/test writes, and from which it resumes. Sourced, not run.

# begin_results: names the sources by their commit, and by a hash of what is not committed.
begin_results() {
  local git=(git -c safe.directory='*') changes
  # Sources that git cannot describe get a name that no other run has.
  changes=$("${git[@]}" diff --binary HEAD &&
    "${git[@]}" ls-files --others --exclude-standard | "${git[@]}" hash-object --stdin-paths) ||
    changes=$EPOCHREALTIME
  SOURCES=$("${git[@]}" rev-parse --short HEAD) || SOURCES=none
  [[ -z $changes ]] || SOURCES+=+$(sha256sum <<<"$changes" | cut -c1-7)
  RESULTS=$ARTIFACTS/results.tsv
  [[ -s $RESULTS ]] || printf 'sources\trun\tstep\tresult\tseconds\n' >"$RESULTS"
}

# select_all_tests: makes the suites run every case, and when resuming only those that have not passed.
select_all_tests() {
  export SEED=all PASSED_TESTS=$ARTIFACTS/passed-$SOURCES.txt
  [[ -n ${RESUME:-} ]] || rm -f "$PASSED_TESTS"
}

# record NAME STATUS SECONDS
record() {
  local -A words=([0]=passed [77]=skipped)
  printf '%s\t%s\t%s\t%s\t%s\n' "$SOURCES" "$RUN" "$1" "${words[$2]:-failed}" "$3" >>"$RESULTS"
}

# has_passed NAME: when resuming, whether its last result on these sources is good. Only results of
# `all` count, because some steps run more tests there.
has_passed() {
  [[ -n ${RESUME:-} ]] || return 1
  local last
  last=$(awk -F'\t' -v key="$SOURCES all $1" '$1 " " $2 " " $3 == key {last = $4} END {print last}' "$RESULTS")
  [[ $last == passed ]] && say "$1: has passed on these sources"
}
