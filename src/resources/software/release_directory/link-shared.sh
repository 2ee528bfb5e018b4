# c3x_link_shared SHARED_DIR NAME REPLACE
# Creates the link NAME in the working directory, which leads to SHARED_DIR/NAME. If REPLACE is "y", it first deletes any file or
# directory at NAME. Otherwise, it replaces only a link. It fails if a parent of NAME is a link, because it could otherwise delete
# files outside the release, such as shared data. Needs programs.sh.
c3x_link_shared() (
  rest=$2
  while [ "$rest" != "${rest#*/}" ]; do
    parent=./${rest%%/*} rest=${rest#*/}
    [ ! -L "$parent" ] || c3x_fail "the shared path $2 cannot be linked, because $PWD/${parent#./} is a symbolic link"
    [ -d "$parent" ] || mkdir "$parent" || exit
    cd -P "$parent" || exit
  done
  if [ -L "./$rest" ]; then rm -f "./$rest" || exit
  elif [ "$3" = y ]; then rm -rf "./$rest" || exit; fi
  [ ! -e "./$rest" ] || c3x_fail "the shared path $2 cannot be linked, because $PWD/$rest exists"
  ln -s -- "$1/$2" "./$rest"
)
