# Completion for bash: source this file. The command itself knows the candidates. Without any, bash offers files.
_leveretctl() {
  local line=${COMP_LINE:0:COMP_POINT} words=() word='' quote='' char i candidate
  # COMP_WORDS will not do: it keeps quotes, and splits rabbit@host.
  for ((i = 0; i < ${#line}; i++)); do
    char=${line:i:1}
    case $quote$char in
      \\ | \"\\) i=$((i + 1)); word+=${line:i:1} ;;
      \" | \') quote=$char ;;
      \"\" | \'\') quote= ;;
      ' ') [ -z "$word" ] || words+=("$word"); word= ;;
      *) word+=$char ;;
    esac
  done
  # Bash replaces only the end of the word, which it gives as $2.
  local kept=${word%"${2//\\/}"}
  COMPREPLY=()
  while IFS= read -r candidate; do
    candidate=${candidate#"$kept"}
    # Clients choose the names of queues, so a name must never become code.
    if [ -z "$quote" ]; then
      printf -v candidate %q "$candidate"
    elif [[ $candidate = *[\"\'\$\`\\!]* ]]; then
      continue
    fi
    COMPREPLY+=("$candidate")
  done < <("${1/#\~/$HOME}" --auto-complete "${words[@]:1}" "$word" 2>/dev/null)
}
complete -o default -F _leveretctl leveretctl rabbitmqctl rabbitmq-diagnostics rabbitmq-plugins rabbitmq-queues rabbitmq-upgrade
