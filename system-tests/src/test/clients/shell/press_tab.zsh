# `zsh press_tab.zsh bash|zsh TEXT...` in the checkout: types each text and a tab into that shell on a terminal. It prints the
# last word of each line as the command would get it.
zmodload zsh/zpty
export TERM=xterm HISTFILE=/dev/null PATH=$PWD/bin:$PATH
if [[ $1 = bash ]]; then
  zpty shell bash --norc -i
  zpty -w shell 'source deploy/completion/leveretctl.bash'
else
  zpty shell zsh -f -i
  zpty -w shell 'bindkey -e; fpath=($PWD/deploy/completion $fpath); autoload compinit; compinit -u -D'
fi
zpty -w shell 'last() { printf "\74\74%s\76\76\n" "${@: -1}"; }'
for text in ${@[2,-1]}; do
  # Ctrl-A leads to the beginning of the line.
  zpty -w shell "$text"$'\t\C-alast '
  zpty -r shell screen '*<<*>>'
  print -r -- ${${screen##*<<}%>>}
done
zpty -d shell
